package source

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// readLinks gives the relationships of each row's node. readRows has told of the bad lines.
func (t *table) readLinks(text io.Reader, sink Sink) error {
	var r, end record.Record
	var keys []record.Key
	name := t.linkSpace()
	row := 0
	return t.each(text, func(line int, cells []sheet.Cell) error {
		row++
		if t.checkCells(line) != nil {
			return nil
		}
		stored := t.linkCells(cells)
		for _, c := range t.links {
			keys, _ = t.appendLinked(keys[:0], c, cells) // a bad line has none
			for _, key := range keys {
				r.Reset(record.Relationship, line)
				r.Table = name
				r.Row = row
				r.To = key
				r.Names = append(r.Names, c.linkType)
				r.LinkCells = stored
				if err := c.implied.give(sink, &end, line, key); err != nil {
					return err
				}
				if err := sink.Record(&r); err != nil {
					return err
				}
			}
		}
		return nil
	}, ignoreFault)
}

// readOldLinks gives, for each type and label of a row's links, the ends that the row has now.
func (t *table) readOldLinks(text io.Reader, sink Sink) error {
	var r record.Record
	name, row := t.linkSpace(), 0
	return t.each(text, func(line int, cells []sheet.Cell) error {
		row++
		for at := range t.links {
			if old := t.oldLinks(at, cells); old != nil && !old.Partial {
				r.Reset(record.Relationship, line)
				r.Table = name
				r.Row = row
				r.Names = append(r.Names, old.Type)
				r.Replaces = old
				r.LinkCells = t.linkCells(cells)
				if err := sink.Record(&r); err != nil {
					return err
				}
			}
		}
		return nil
	}, ignoreFault)
}

// linkCells returns Record.LinkCells for a row.
func (t *table) linkCells(cells []sheet.Cell) (pairs []value.Value) {
	for _, link := range t.links {
		c, v := t.columns[link.at], value.Null
		if !t.plan.Merge || c.property == "" || c.property == t.mergeProperty || t.isAbsent(c) || t.cell(c, cells) == "" && t.given.one("empty") != "delete" {
			continue
		} else if !t.isNull(c, cells[c.at]) {
			v, _ = t.parse(c, cells[c.at].Text) // an error is a bad line anyway
		}
		pairs = append(pairs, value.List([]value.Value{value.String(c.property), v}))
	}
	return pairs
}

// oldLinks selects what a link of a row replaces. It returns nil if a link with the same type and label comes later.
func (t *table) oldLinks(at int, cells []sheet.Cell) *record.OldLinks {
	link := t.links[at]
	old := &record.OldLinks{Type: link.linkType, Label: link.endLabel, Delete: t.given.one("old-links") == "delete" && link.endLabel != ""}
	for i, c := range t.links {
		switch {
		case c.linkType != link.linkType || c.endLabel != link.endLabel && c.endLabel != "" && link.endLabel != "":
		case i > at && c.endLabel == link.endLabel:
			return nil
		case t.isAbsent(c) || t.given.one("empty") == "keep" && t.cell(t.columns[c.at], cells) == "":
			old.Partial = true
		default:
			old.Kept, _ = t.appendLinked(old.Kept, c, cells) // a bad line has none
			old.Properties = append(old.Properties, t.columns[c.at].property)
		}
	}
	return old
}

func refuseRivalLinks(t *table) error {
	if !t.plan.Merge || t.given.one("old-links") != "delete" {
		return nil
	}
	if rival := rivalOfLinks(t); rival != "" {
		return fmt.Errorf("--old-links delete could delete %s: give the links another type with --link", rival)
	}
	return nil
}

// rivalOfLinks names what else in the import may write relationships that look like a table's old links; "" for nothing. The same column
// in another file is a later state of the table, or another part of it.
func rivalOfLinks(t *table) string {
	if len(t.links) == 0 {
		return ""
	} else if t.plan.graphs > 0 {
		return "the relationships of a file with a whole graph"
	}
	for _, o := range t.plan.tables {
		if o.from != nil && slices.ContainsFunc(t.links, func(c *column) bool { return o.typeColumn != nil || c.linkType == o.relationshipType }) {
			return "the relationships in " + o.Name
		}
		if o == t || !t.labelled && !o.labelled && !slices.ContainsFunc(o.labels, func(label string) bool { return slices.Contains(t.labels, label) }) {
			continue
		}
		for _, theirs := range o.links {
			rivals := func(c *column) bool {
				return c.linkType == theirs.linkType && (c.endLabel == theirs.endLabel || c.endLabel == "" || theirs.endLabel == "")
			}
			if slices.ContainsFunc(t.links, rivals) && !slices.ContainsFunc(t.links, func(c *column) bool { return rivals(c) && c.name == theirs.name }) {
				return fmt.Sprintf("the links %s of the column %s in %s", theirs.linkType, theirs.name, o.Name)
			}
		}
	}
	return ""
}

// commonLabel returns a label that all nodes of the table have, if possible the one by which a link names it; "" for none.
func (t *table) commonLabel(named string) string {
	switch {
	case t.labelled || len(t.labels) == 0:
		return ""
	case slices.Contains(t.labels, named):
		return named
	}
	return t.labels[0]
}

// typeLinks gives each link the type of its keys: that of its column, or of the items of its lists.
func (t *table) typeLinks() {
	for _, link := range t.links {
		c := t.columns[link.at]
		link.typ = record.Type{Kind: c.typ.Kind}
		if c.property == "" {
			t.plan.IgnoredLink = c.name
		}
		if k := &c.kinds; k.counts[value.KindList] > 0 && !k.otherItems && k.counts[value.KindList]+k.counts[value.KindInt] == k.all {
			link.typ.Kind = value.KindInt
		}
	}
}

// appendLinked appends the keys of the nodes that a link leads to from a row: one for each item of a list.
func (t *table) appendLinked(keys []record.Key, link *column, cells []sheet.Cell) ([]record.Key, error) {
	items, isList, err := t.linkedItems(link, cells)
	if !isList && err == nil {
		keys = append(keys, t.keyIn(link, cells))
	}
	for _, item := range items {
		text := cellText(item)
		if item.Kind() == value.KindFloat {
			text = sheet.Whole(text)
		}
		keys = append(keys, link.key(text))
	}
	return slices.DeleteFunc(keys, func(key record.Key) bool { return key.Text == "" }), err
}

var (
	errNoKey    = errors.New("an object, or a list within a list, names no node")
	errTextList = errors.New("a list in a text must be JSON, with quotes around keys such as 3.10: write it so, or with semicolons and the type string[]; the type string makes the text one key")
)

// linkedItems returns the items of a link's cell if that is a list: by its type, by its declaration, or as a text in JSON.
func (t *table) linkedItems(link *column, cells []sheet.Cell) (items []value.Value, isList bool, err error) {
	var v value.Value
	if t.typed != nil {
		v = t.cells[link.at].Value
	}
	switch c, text := t.columns[link.at], cells[link.at].Text; {
	case c.typ.List && !t.isNull(c, cells[c.at]):
		v, _ = t.parse(c, text) // the items that the property stores; an error is a bad line anyway
	case isCollection(v):
	case c.declared && c.typ == stringType, !strings.HasPrefix(text, "["), !strings.HasSuffix(text, "]"):
	default:
		v, err = value.FromJSON([]byte(text))
		isFloat := func(item value.Value) bool { return item.Kind() == value.KindFloat } // which has lost its spelling
		if err != nil || slices.ContainsFunc(v.List(), isFloat) && (link.namedKey == nil || !isNumber(link.namedKey.typ.Kind)) {
			return nil, false, errTextList
		}
	}
	switch {
	case !isCollection(v):
		return nil, false, nil
	case v.Kind() == value.KindMap, slices.ContainsFunc(v.List(), isCollection):
		return nil, false, errNoKey
	}
	return v.List(), true, nil
}

func isCollection(v value.Value) bool { return v.Kind() == value.KindList || v.Kind() == value.KindMap }

func (t *table) checkLinks(line int, cells []sheet.Cell) *record.Fault {
	for _, c := range t.links {
		if _, _, err := t.linkedItems(c, cells); err != nil {
			return record.Faultf(line, c.at+1, "%s: %v", c.name, err)
		}
	}
	return nil
}

// checkEnds refuses to create a node for a list of ends. If both are lists, they are keys of several parts, as NetworkX has them.
func (t *table) checkEnds(line int) *record.Fault {
	from := t.cells[t.from.at].Value
	to := t.cells[t.to.at].Value
	c := t.to
	if isCollection(from) {
		c = t.from
	}
	if !isCollection(from) && !isCollection(to) || from.Kind() == value.KindList && to.Kind() == value.KindList {
		return nil
	}
	return record.Faultf(line, c.at+1, "%s has a list or an object, and a relationship has one node at each end: --label and --link make one for each item of a list", c.name)
}
