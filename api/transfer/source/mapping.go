package source

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// none turns a guess off.
const none = "none"

// addTables decides what the tables become. Each stage needs the one before it of all tables. A table that fails a stage takes
// no part in the later ones; the others go on, so that all can be shown with the first error.
func (p *Plan) addTables() (first error) {
	all := p.tables
	for _, t := range all {
		t.preview.problem = t.surveyor().survey()
		first = cmp.Or(first, t.preview.problem)
	}
	run := func(stages ...func(*table) error) {
		for _, stage := range stages {
			for _, t := range p.tables {
				if t.preview.problem == nil {
					if t.preview.problem = p.memory.checkpoint(0); t.preview.problem == nil {
						t.preview.problem = t.named(stage(t))
					}
					first = cmp.Or(first, t.preview.problem)
				}
			}
		}
	}
	run(checkHeader, bySurveyor(surveyor.settleTypes))
	p.tables = slices.DeleteFunc(slices.Clone(all), func(t *table) bool { return t.preview.problem != nil })
	run(byRoleFinder(roleFinder.refuseVagueNames), byRoleFinder(roleFinder.doubtEdges), (*table).takeEnds, (*table).takeOptions)
	run(byRoleFinder(roleFinder.guessRelationships), byRoleFinder(roleFinder.refuseRivals), byRoleFinder(roleFinder.refuseDoubts))
	run(bySurveyor(surveyor.settleValues), (*table).settle)
	first = cmp.Or(first, p.alignTypes())
	run((*table).findTargets, refuseRivalLinks)
	p.tables = all
	if first != nil {
		return first
	}
	for _, t := range p.tables {
		t.addParts()
	}
	p.describeTables()
	return nil
}

func bySurveyor(stage func(surveyor) error) func(*table) error {
	return func(t *table) error { return stage(t.surveyor()) }
}

func byRoleFinder(stage func(roleFinder) error) func(*table) error {
	return func(t *table) error { return stage(t.roles()) }
}

func (p *Plan) describeTables() {
	p.Mapping, p.Tables = nil, nil
	for _, t := range p.tables {
		if t.plain {
			p.Mapping, p.Tables = append(p.Mapping, t.titled(t.describe())), append(p.Tables, t.mapping())
		}
	}
}

func (t *table) takeOptions() (err error) {
	t.labels = append(t.labels, t.givenLabels()...)
	t.relationshipType, t.createsEnds = t.given.one("type"), t.given.one("ends") == "create"
	t.use("link")
	for _, text := range t.given["link"] {
		if err := t.takeLink(text); err != nil {
			return err
		}
	}
	t.takeNameColumns()
	switch name := t.given.one("id"); {
	case name == none && t.plain:
		t.use("id")
	case name != "" && name != none && t.from == nil && (t.ownOption("id") || !t.roles().listsEdges()):
		t.use("id")
		if err := t.takeKey(name); err != nil {
			return err
		}
	}
	t.roles().guessNodes()
	if t.plain && t.key == nil && t.labels != nil && t.given.one("id") == "" && !t.roles().listsEdges() && t.mergeKey() != "" {
		t.key = t.column(t.mergeKey())
	}
	return nil
}

func (t *table) takeKey(name string) error {
	c, err := t.required("id", name)
	if err == nil && t.key != nil && t.key != c {
		return &OptionError{"id", name, "the header names another column as the id"}
	}
	t.key = c
	return err
}

// takeNameColumns takes the columns that options name for labels and types. Each applies to the tables that have it.
func (t *table) takeNameColumns() {
	edges := t.roles().listsEdges()
	if c := t.column(t.given.one("label-column")); c != nil && (!edges || t.key != nil) {
		t.use("label-column")
		c.property = ""
		if !slices.Contains(t.labelColumns, c) {
			t.labelColumns = append(t.labelColumns, c)
		}
	}
	if c := t.column(t.given.one("type-column")); c != nil && (edges || t.ownOption("type-column")) && (t.typeColumn == nil || t.typeColumn == c) {
		t.use("type-column")
		t.typeColumn, c.property = c, ""
	}
}

func (t *table) required(option, name string) (*column, error) {
	if c := t.spell(name); c != nil {
		return c, nil
	}
	return nil, &OptionError{option, name, fmt.Sprintf("the header in line %d has no such column; FILE= before the value limits an option to one file", t.layout.HeaderLine)}
}

func (t *table) takeEnds() error {
	from, to := t.roles().endColumns()
	return cmp.Or(t.takeEnd("from", &t.from, from), t.takeEnd("to", &t.to, to))
}

// takeEnd takes COLUMN:TARGET; a column alone, whose nodes are then guessed; or a target alone, for the column that the header or
// its name makes an end. An option for all files is for those that have the column.
func (t *table) takeEnd(option string, end **column, likely *column) (err error) {
	text := t.given.one(option)
	name, target, named := strings.Cut(text, ":")
	switch {
	case text == "", named && target != "" && t.column(name) == nil && !t.ownOption(option):
		return nil
	case named && target != "":
		if *end, err = t.required(option, name); err != nil {
			return err
		}
		(*end).target = target
	case named:
		return &OptionError{option, text, "write COLUMN:LABEL or COLUMN:LABEL.KEY"}
	case *end != nil:
		(*end).target = text
	case t.plain && t.column(text) != nil:
		*end = t.column(text)
	case t.plain && likely != nil:
		*end = likely
		likely.target = text
	case t.plain && t.ownOption(option):
		return &OptionError{option, text, "write COLUMN:LABEL or COLUMN:LABEL.KEY"}
	default:
		return nil
	}
	t.use(option)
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
	if t.dialect == neptune && t.from != nil && t.typeColumn == nil {
		t.relationshipType = cmp.Or(t.relationshipType, defaultType)
	}
	switch {
	case (t.from == nil) != (t.to == nil), t.from == nil && t.plain && t.relationshipType != "" && t.labels == nil:
		return errors.New("relationships need both ends: :START_ID and :END_ID in the header, or --from and --to")
	case t.from != nil && t.typeColumn == nil && t.relationshipType == "":
		return errors.New("the relationships have no type: add a :TYPE column, or say --type TYPE")
	case t.from == nil && t.plain && t.labels == nil:
		return errors.New("the header has neither :ID nor :LABEL, and there is no file name to take a label from: say --label LABEL")
	case t.from != nil:
		t.from.property = ""
		t.to.property = ""
	}
	if t.key != nil && t.plain {
		t.key.space = t.labels[0]
	}
	t.useOptions()
	if t.plan.Merge {
		for _, name := range t.relationshipKeys() {
			if t.from != nil || name == t.mergeKey() {
				t.spell(name)
			}
		}
	}
	if err := t.settleProperties(); err != nil {
		return err
	}
	return t.settleMerge()
}

// useOptions notes the options that take effect on what the table has turned out to be, and the columns that do not.
func (t *table) useOptions() {
	hasNodes := t.from == nil || t.key != nil
	if hasNodes {
		t.use("label")
	} else if t.labelColumns != nil {
		t.note("left out: the column %s, because relationships have no labels", t.labelColumns[0].name)
	}
	if c := t.typeColumn; t.from != nil && (c == nil || c.empty+c.nullTexts > 0 || t.Head != nil) {
		t.use("type")
	} else if t.from == nil && c != nil {
		t.note("left out: the column %s, because nodes have no type", c.name)
	}
	if t.from != nil || t.links != nil {
		t.use("ends")
	}
	if t.labelColumns != nil || slices.ContainsFunc(t.columns, func(c *column) bool { return c.typ.List || c.typ.Kind == value.KindVector }) {
		t.use("array-delimiter")
	}
}

// settleMerge finds the property by which --merge finds what the rows become.
func (t *table) settleMerge() error {
	if !t.plan.Merge {
		if t.key != nil {
			t.mergeProperty = t.key.property
		}
		return nil
	}
	if err := t.useMergeOptions(t.labelColumns != nil && (t.from == nil || t.key != nil), len(t.labels) > 0 && !t.labelled, len(t.links) > 0); err != nil {
		return err
	}
	for _, name := range t.relationshipKeys() {
		if c := t.column(name); t.from != nil && c != nil && c.property != "" {
			t.useRelationshipKey(name)
			t.relationshipProperties = append(t.relationshipProperties, c.property)
		}
	}
	switch c := t.column(t.mergeKey()); {
	case t.from != nil && t.key == nil:
		t.mergeProperty = cmp.Or(t.relationshipProperties...)
	case c != nil && c.property != "":
		t.use("merge")
		t.mergeProperty = c.property
	case t.mergeKey() != "" && t.plain && t.given.one("id") == "":
		return &OptionError{"merge", t.mergeKey(), fmt.Sprintf("the table stores no column %s to merge its nodes by: give each file its own key, as in --merge=%sCOLUMN", t.mergeKey(), t.optionScope())}
	case t.key != nil && t.key.property != "":
		t.mergeProperty = t.key.property
		if t.mergesByNeptuneID() && t.mergeProperty != "id" {
			return errors.New("the file has both ~id and id, so an earlier import may have stored ~id as _id or as id: " +
				"say --column '~id:string:_id', or --column '~id:string:id' with --column id:string:PROPERTY")
		}
	default:
		return errors.New("the nodes have no stored id to merge them by: name a column with --merge=COLUMN")
	}
	return nil
}

// findTargets finds the nodes that the table's relationships refer to: among those of the import, else in the database.
func (t *table) findTargets() error {
	t.links = slices.DeleteFunc(t.links, func(c *column) bool { // an option for all files also meets the id that it refers to
		label, _, _ := strings.Cut(c.target, ".")
		return !t.ownOption("link") && t.key != nil && c.at == t.key.at && slices.Contains(t.labels, label) && len(t.plan.tables) > 1
	})
	for _, c := range append([]*column{t.from, t.to}, t.links...) {
		if c == nil {
			continue
		}
		label, property := c.space, ""
		if c.target != "" {
			label, property, _ = strings.Cut(c.target, ".")
		}
		switch other := t.plan.tableOf(label); {
		case other != nil && (other.key == nil || property != "" && sheet.Fold(property) != sheet.Fold(other.key.property)):
			return fmt.Errorf("%s refers to %s, but that is not the id of %s: name the column there with --id", c.name, cmp.Or(c.target, label), other.Name)
		case other != nil:
			c.endLabel = other.commonLabel(label)
			c.namedKey = other.key
			c.space = other.key.space
			if t.createsEnds {
				c.implied = &impliedNode{other.labels, other.key.property, other.key.storedType().Kind == value.KindInt}
			}
			l := Lookup{record.StoredSpace(c.space), c.endLabel, other.key.property}
			if t.given.one("ends") == "match" && l.Label != "" && l.Property != "" && !slices.Contains(t.plan.Lookups, l) {
				t.plan.Lookups = append(t.plan.Lookups, l)
			}
		case t.createsEnds:
			c.endLabel = cmp.Or(label, defaultLabel)
			t.imply(c, c.endLabel, cmp.Or(property, "id"))
		default:
			c.endLabel = label
			t.lookUp(c, Lookup{Label: label, Property: property})
		}
		if own := t.columns[c.at]; own.missingIsNull && own.typ != stringType && !own.declared && (c.namedKey == nil || !isNumber(c.namedKey.typ.Kind)) {
			return t.surveyor().doubtMissing(own) // it may be a key
		}
		if c.implied != nil && (c.namedKey == nil || !isNumber(c.namedKey.typ.Kind)) {
			if fault := t.columns[c.at].doubtWholeKeys(); fault != nil {
				return fault
			}
		}
	}
	return nil
}

// imply makes a column create the nodes that it names. Their keys are integers if all columns that name them have integers.
func (t *table) imply(c *column, label, property string) {
	c.space, c.implied = label+"."+property, &impliedNode{labels: []string{label}, property: property, integer: t.plan.namedByIntegers(c.target)}
	if t.endLabels != nil && t.endLabels[0] == label {
		c.implied.labels = t.endLabels
	}
}

func (t *table) lookUp(c *column, l Lookup) {
	l.Space = fmt.Sprintf("%s in the database, by %s", cmp.Or(l.Label, "all nodes"), cmp.Or(l.Property, "the property id or "+cmp.Or(l.Label, "<label>")+"Id"))
	c.space = l.Space
	if !slices.Contains(t.plan.Lookups, l) {
		t.plan.Lookups = append(t.plan.Lookups, l)
	}
	if l.Property == "" {
		t.note("no file has the nodes of %s, so they are looked for among %s; --from and --to name a LABEL.KEY, and --ends create creates them", c.name, l.Space)
	}
}

func (t *table) addParts() {
	p := t.plan
	t.input.addParts(t.readRows, t.from != nil && t.key != nil && !t.exported, t.from != nil && t.key == nil)
	if t.from != nil && t.to.endLabel != "" {
		isSame := func(l *record.OldLinks) bool { return l.Type == t.relationshipType && l.Label == t.to.endLabel }
		p.written[t.from.endLabel] = append(slices.DeleteFunc(p.written[t.from.endLabel], isSame), &record.OldLinks{Type: t.relationshipType, Label: t.to.endLabel})
	}
	if len(t.links) > 0 {
		p.Parts = append(p.Parts, Part{t.input, relationships, t.readLinks})
	}
	if len(t.links) > 0 && p.Merge && t.given.one("old-links") != "keep" {
		p.Parts = append(p.Parts, Part{t.input, oldLinks, t.readOldLinks})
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
	if t.from == nil && !t.labelled {
		say("label", t.labels...)
	}
	if t.from == nil && t.labelColumns != nil {
		say("label-column", t.labelColumns[0].name)
	}
	if t.from != nil {
		if t.typeColumn == nil {
			say("type", t.relationshipType)
		} else {
			say("type-column", t.typeColumn.name)
		}
		say("from", t.from.name, t.from.target)
		say("to", t.to.name, t.to.target)
	}
	if t.createsEnds && (t.from != nil || t.links != nil) {
		say("ends", "create")
	}
	if t.key != nil {
		say("id", t.key.name)
	}
	for _, c := range t.links {
		say("link", c.name, c.linkType, c.target)
	}
	for _, c := range t.properties {
		if typ := c.storedType(); sheet.Fold(c.name) != sheet.Fold(c.property) {
			say("column", c.name, typ.String(), c.property)
		} else if typ.Kind != value.KindString || typ.List || c.becomes != value.KindNull {
			say("column", c.property, typ.String())
		}
	}
	return strings.Join(words, " ")
}
