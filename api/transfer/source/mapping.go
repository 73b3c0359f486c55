package source

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// none turns a guess off.
const none = "none"

// addTables decides what the tables become. Each stage needs the one before it of all tables.
func (p *Plan) addTables(tables []*table, given Given) error {
	for _, t := range tables {
		if err := t.survey(); err != nil {
			return err
		}
	}
	for _, text := range given["column"] {
		name, _, _ := strings.Cut(text[strings.IndexByte(text, '=')+1:], ":")
		if !slices.ContainsFunc(tables, func(t *table) bool { return t.column(name) != nil }) {
			return &OptionError{"column", text, "no table has this column"}
		}
	}
	for _, stage := range []func(*table) error{
		(*table).takeOptions,
		func(t *table) error { return t.guessRelationships(tables) },
		(*table).settle,
		func(t *table) error { return t.findTargets(tables) },
	} {
		for _, t := range tables {
			if err := stage(t); err != nil {
				return t.named(err)
			}
		}
	}
	for _, t := range tables {
		t.addParts()
	}
	return nil
}

func (t *table) takeOptions() (err error) {
	t.labels = append(t.labels, strings.FieldsFunc(t.given.one("label"), func(r rune) bool { return r == ':' })...)
	t.relationshipType = t.given.one("type")
	if err := cmp.Or(t.takeEnd("from", &t.from), t.takeEnd("to", &t.to)); err != nil {
		return err
	}
	for _, text := range t.given["link"] {
		if err := t.takeLink(text); err != nil {
			return err
		}
	}
	if name := t.given.one("id"); name != "" && name != none && t.from == nil {
		t.key, err = t.required("id", name)
	}
	t.guessNodes()
	return err
}

func (t *table) required(option, name string) (*column, error) {
	if c := t.spell(name); c != nil {
		return c, nil
	}
	return nil, &OptionError{option, name, fmt.Sprintf("the header in line %d has no such column; FILE= before the value limits an option to one file", t.layout.HeaderLine)}
}

func (t *table) takeEnd(option string, end **column) (err error) {
	text := t.given.one(option)
	name, target, named := strings.Cut(text, ":")
	switch {
	case text == "", !named && *end == nil && !t.plain:
		return nil
	case named && target != "":
		if *end, err = t.required(option, name); err == nil {
			(*end).target = target
		}
		return err
	case named || *end == nil:
		return &OptionError{option, text, "write COLUMN:LABEL or COLUMN:LABEL.KEY"}
	}
	(*end).target = text
	return nil
}

func (t *table) takeLink(text string) error {
	parts := strings.Split(text, ":")
	switch {
	case text == none:
		return nil
	case len(parts) != 3 || slices.Contains(parts, ""):
		return &OptionError{"link", text, "write COLUMN:TYPE:LABEL or COLUMN:TYPE:LABEL.KEY"}
	case t.from != nil:
		return &OptionError{"link", text, "the rows are relationships, and only nodes have links"}
	case t.Head != nil:
		return &OptionError{"link", text, "the body is too large to be read twice: use nexus import"}
	}
	c, err := t.required("link", parts[0])
	if err == nil {
		t.link(c, parts[1], parts[2])
	}
	return err
}

// link adds a link. Its column stays a property, and may be the key too.
func (t *table) link(c *column, linkType, target string) {
	t.links = append(t.links, &column{at: c.at, name: c.name, typ: c.typ, plain: c.plain, linkType: linkType, target: target})
}

// settle checks that the table says all that its rows need.
func (t *table) settle() error {
	switch {
	case (t.from == nil) != (t.to == nil), t.from == nil && t.plain && t.relationshipType != "" && t.labels == nil:
		return errors.New("relationships need both ends: :START_ID and :END_ID in the header, or --from and --to")
	case t.from != nil && t.typeColumn == nil && t.relationshipType == "":
		return errors.New("the relationships have no type: add a :TYPE column, or say --type TYPE")
	case t.from == nil && t.plain && t.labels == nil:
		return errors.New("the header has neither :ID nor :LABEL, and there is no file name to take a label from: say --label LABEL")
	case t.from != nil:
		t.from.property, t.to.property = "", ""
	}
	if t.key != nil && t.plain {
		t.key.space = t.labels[0]
	}
	return t.settleProperties()
}

// findTargets finds the nodes that the table's relationships refer to: among those of the import, else in the database.
func (t *table) findTargets(tables []*table) error {
	for _, c := range append([]*column{t.from, t.to}, t.links...) {
		if c == nil {
			continue
		}
		label, property := c.space, ""
		if c.target != "" {
			label, property, _ = strings.Cut(c.target, ".")
		}
		at := slices.IndexFunc(tables, func(o *table) bool {
			return o.key != nil && strings.EqualFold(o.key.space, label) || o.from == nil && slices.Contains(o.labels, label)
		})
		switch {
		case at >= 0 && (tables[at].key == nil || property != "" && sheet.Fold(property) != sheet.Fold(tables[at].key.property)):
			return fmt.Errorf("%s refers to %s, but that is not the id of %s: name the column there with --id", c.name, cmp.Or(c.target, label), tables[at].Name)
		case at >= 0:
			c.space = tables[at].key.space
		default:
			t.lookUp(c, Lookup{Label: label, Property: property})
		}
	}
	return nil
}

func (t *table) lookUp(c *column, l Lookup) {
	l.Space = fmt.Sprintf("%s in the database, by %s", cmp.Or(l.Label, "all nodes"), cmp.Or(l.Property, "the property id or "+cmp.Or(l.Label, "<label>")+"Id"))
	if c.space = l.Space; !slices.Contains(t.plan.Lookups, l) {
		t.plan.Lookups = append(t.plan.Lookups, l)
	}
	if l.Property == "" {
		t.note("no file has the nodes of %s, so they are looked for among %s; --from and --to name a LABEL.KEY", c.name, l.Space)
	}
}

func (t *table) addParts() {
	p, rows := t.plan, Part{t.input, nodes, t.readRows}
	if t.from != nil && t.key == nil {
		rows.phase = relationships
	}
	if p.Parts = append(p.Parts, rows); len(t.links) > 0 {
		p.Parts = append(p.Parts, Part{t.input, relationships, t.readLinks})
	}
	if t.plain {
		p.Mapping = append(p.Mapping, t.titled(t.describe()))
	}
}

// describe returns the options that say what a plain table becomes.
func (t *table) describe() string {
	var words []string
	say := func(option string, parts ...string) {
		text := strings.Join(parts, ":")
		if quoted := strconv.Quote(text); strings.ContainsAny(quoted, ` '()[]{}&;\`) {
			text = quoted
		}
		words = append(words, "--"+option, text)
	}
	if t.from == nil {
		say("label", t.labels...)
	} else {
		if t.typeColumn == nil {
			say("type", t.relationshipType)
		}
		say("from", t.from.name, t.from.target)
		say("to", t.to.name, t.to.target)
	}
	if t.key != nil {
		say("id", t.key.name)
	}
	for _, c := range t.links {
		say("link", c.name, c.linkType, c.target)
	}
	for _, c := range t.properties {
		if sheet.Fold(c.name) != sheet.Fold(c.property) {
			say("column", c.name, c.typ.String(), c.property)
		} else if c.typ.Kind != value.KindString || c.typ.List {
			say("column", c.property, c.typ.String())
		}
	}
	return strings.Join(words, " ")
}
