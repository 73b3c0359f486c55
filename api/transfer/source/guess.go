package source

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// What nodes and relationships are called if nothing names them.
const (
	defaultLabel = "Node"
	defaultType  = "RELATED"
)

// roleFinder finds the key, the ends and the links among the columns, or the doubt that an option must settle.
type roleFinder struct{ *table }

func (t *table) roles() roleFinder { return roleFinder{t} }

// guessNodes takes the label of a plain table from its file's name, and for its key the column id or, for orders, orderID.
func (t roleFinder) guessNodes() {
	from, _ := t.edgeList()
	// A type that is given for all files is for the edge lists among them, if there are any.
	typed := t.relationshipType != "" || t.typeColumn != nil
	if typed && !t.ownOption("type") && from == nil && slices.ContainsFunc(t.plan.tables, func(t *table) bool { return t.roles().listsEdges() }) {
		typed = false
	}
	if !t.plain || t.from != nil || typed && t.labels == nil {
		return
	}
	named := strings.Join(t.words(), "")
	if t.labels == nil && t.labelColumns != nil {
		t.labels = []string{cmp.Or(named, defaultLabel)}
		t.labelled = true
	}
	if t.labels == nil && named != "" {
		t.labels = []string{named}
		t.namedByFile = "label"
		t.plan.Guessed = true
	}
	if t.given.one("id") == "" && t.labels != nil && from == nil {
		t.key = t.likelyKey()
	}
}

// likelyKey returns the column that is the id if the rows are nodes, or nil.
func (t roleFinder) likelyKey() *column {
	if id := t.given.one("id"); id != "" && id != none {
		return t.column(id)
	}
	return cmp.Or(t.possibleKeys()...)
}

// possibleKeys returns the columns that are named like the id of the table's nodes.
func (t roleFinder) possibleKeys() []*column {
	named := strings.Join(t.words(), "")
	return t.columnsLike(cmp.Or(append(t.givenLabels(), named)...)+"id", named+"id", "id")
}

// endColumns returns the columns that are named like the ends of relationships, or nil.
func (t roleFinder) endColumns() (from, to *column) {
	if t.edgeListed && len(t.columns) > 1 {
		return t.columns[0], t.columns[1]
	}
	from = cmp.Or(t.possibleEnds("from")...)
	to = cmp.Or(t.possibleEnds("to")...)
	if from != nil && to != nil {
		return from, to
	}
	return nil, nil
}

// possibleEnds returns the columns that are named like the end for which an option stands.
func (t roleFinder) possibleEnds(option string) []*column {
	words := endWords
	if option == "from" {
		words = startWords
	}
	var names []string
	for _, word := range words {
		names = append(names, word, word+"id", word+"node", word+"nodeid")
	}
	return slices.DeleteFunc(t.columnsLike(names...), func(c *column) bool { return c.foldedName() == option && !c.holdsKeys() })
}

// holdsKeys reports whether a column can name nodes, unlike the dates of a period from and to.
func (c *column) holdsKeys() bool {
	if c.kinds.counts[value.KindDate]+c.kinds.counts[value.KindLocalDateTime]+c.kinds.counts[value.KindLocalTime] > 0 {
		return false
	}
	return c.typ.Kind == value.KindString || c.typ.Kind == value.KindInt || c.typ.Kind == value.KindFloat && !c.spellings.broken
}

// edgeList returns the columns of a table that lists edges, or nil. A label for this table alone, without a type, makes its rows
// nodes.
func (t roleFinder) edgeList() (from, to *column) {
	if (t.ownOption("label") || t.ownOption("label-column")) && t.given.one("type")+t.given.one("type-column") == "" && !t.edgeListed {
		return nil, nil
	}
	return t.endColumns()
}

func (t roleFinder) listsEdges() bool {
	from, _ := t.edgeList()
	return t.from != nil || t.plain && t.key == nil && from != nil
}

// guessRelationships looks for columns that are named like the keys of other tables. They become links; or the ends of
// relationships, in a table that has two of them and no key of its own.
func (t roleFinder) guessRelationships() error {
	if !t.plain {
		return nil
	}
	keyed := t.plan.keyedBeside(t.table)
	if t.from == nil && t.to == nil && !slices.Contains(t.given["link"], none) {
		given := len(t.links)
		if err := doubtMergeKey(t.table, keyed); err != nil {
			return err
		}
		if err := t.guessLinks(keyed); err != nil {
			return err
		}
		from, to := t.edgeList()
		switch {
		case given > 0 || t.key != nil || t.given.one("label") != "" && from == nil:
		case len(t.links) == 2 && from != nil && slices.ContainsFunc(t.links, func(l *column) bool { return l.at != from.at && l.at != to.at }):
			return fmt.Errorf("the ends of the relationships may be %s and %s, or %s and %s: say --from %sCOLUMN:LABEL --to %[5]sCOLUMN:LABEL",
				from.name, to.name, t.links[0].name, t.links[1].name, t.optionScope())
		case len(t.links) == 2:
			if err := t.takeLinksAsEnds(); err != nil {
				return err
			}
		case from != nil:
			t.from = from
			t.to = to
			t.links = nil
			t.plan.Guessed = true
		}
	}
	if from, to := t.endColumns(); t.from == nil && from != nil && t.key == nil && t.links == nil {
		t.note("each row is a node; with --type it is a relationship from %s to %s", from.name, to.name)
	}
	if t.from == nil || t.to == nil {
		return t.refuseLinksAsNodes()
	}
	guessedEnds := t.from.target == "" || t.to.target == ""
	if t.relationshipType == "" && t.typeColumn == nil {
		t.guessType(guessedEnds)
	}
	if guessedEnds {
		return t.guessEnds(keyed)
	}
	return nil
}

// doubtMergeKey asks about a table whose rows are nodes only because it has the key of --merge, and would be relationships without it.
func doubtMergeKey(t *table, keyed []*table) error {
	if t.key == nil || t.key == t.roles().likelyKey() || t.namedByFile != "label" || t.links != nil {
		return nil
	}
	keyless := *t
	keyless.key = nil
	if keyless.roles().guessLinks(keyed) == nil && len(keyless.links) == 2 {
		return askWhetherEnds(t, keyless.links[0], keyless.links[1])
	}
	return nil
}

func askWhetherEnds(t *table, from, to *column) error {
	return fmt.Errorf("each row may be a relationship between %s and %s, or a node: say --from %[3]s%[1]s:%[4]s --to %[3]s%[2]s:%[5]s or the reverse, or --label %[3]sLABEL",
		from.name, to.name, t.optionScope(), from.target, to.target)
}

// takeLinksAsEnds makes relationships of the rows of a table that begins with its two links. They lead from the first column to the second.
func (t roleFinder) takeLinksAsEnds() error {
	slices.SortFunc(t.links, func(a, b *column) int { return a.at - b.at })
	from, to := t.links[0], t.links[1]
	named := strings.Join(t.words(), "")
	isOpposed := from.target != to.target && strings.HasPrefix(named, to.target)
	if t.typed != nil && t.Table == nil && isOpposed { // the fields of JSON are sorted
		from, to, isOpposed = to, from, false
	}
	mayBeStoredReversed := t.plan.Merge && from.target != to.target // an earlier file may have had the columns in the other order
	if isOpposed || mayBeStoredReversed || t.given.one("type") == "" && t.mayBeNodes(t.columns[from.at], t.columns[to.at]) {
		return askWhetherEnds(t.table, from, to)
	}
	t.from = t.columns[from.at]
	t.to = t.columns[to.at]
	t.links = nil
	t.from.target, t.to.target = from.target, to.target
	return nil
}

// guessEnds decides which nodes an edge list refers to: those of the only table with ids; or, if no file has nodes, new ones.
func (t roleFinder) guessEnds(keyed []*table) error {
	label := defaultLabel
	switch {
	case len(keyed) > 0 && !slices.ContainsFunc(keyed, func(o *table) bool { return o.labels[0] != keyed[0].labels[0] }):
		label = keyed[0].labels[0]
	case t.plan.hasNodes():
		return fmt.Errorf("%s and %s seem to name nodes, but not which: say --from %[1]s:LABEL --to %[2]s:LABEL, or name the id of their table with --id, "+
			"as in --id nodes=name, or --id nodes=index for positions in an array of JSON; "+
			"or, if the rows are nodes, --label %[3]sLABEL", t.from.name, t.to.name, t.optionScope())
	default:
		t.endLabels = t.givenLabels()
		if t.endLabels != nil {
			label = t.endLabels[0]
			t.use("label")
		}
		if t.given.one("ends") == "" {
			t.createsEnds = true
			t.note("no file has the nodes, so one is created for each value of %s and %s; --from %[1]s:LABEL.KEY --to %[2]s:LABEL.KEY finds them in the database", t.from.name, t.to.name)
		}
	}
	t.from.target, t.to.target = cmp.Or(t.from.target, label), cmp.Or(t.to.target, label)
	return nil
}

// guessLinks makes a link of each column that is named like another table's key. It returns the question if two columns are named
// like one key, or one column like the keys of two labels.
func (t roleFinder) guessLinks(keyed []*table) (doubt error) {
	given := len(t.links)
	for _, other := range keyed {
		label := other.labels[0]
		linkType := "HAS_" + strings.ToUpper(other.labels[0])
		names := []string{label + "id"}
		if sheet.Fold(other.key.name) != "id" {
			names = append(names, other.key.name)
		}
		found := slices.DeleteFunc(t.columnsLike(names...), func(c *column) bool { return c == t.key || c.property == "" })
		switch linked := slices.IndexFunc(t.links, func(l *column) bool { return slices.Contains(found, t.columns[l.at]) }); {
		case linked >= given && t.links[linked].target != label:
			l := t.links[linked]
			doubt = fmt.Errorf("%s may name a node of %s or of %s: say --link %s%[1]s:%[5]s:%[2]s or --link %[4]s%[1]s:%[6]s:%[3]s, or --link %[4]snone", l.name, l.target, label, t.optionScope(), l.linkType, linkType)
		case len(found) == 0, linked >= 0:
		case len(found) > 1 && (t.key != nil || len(found) > 2 || found[1].repeats != found[0]): // without a key, Person.id|Person.id are two ends
			doubt = fmt.Errorf("either %s or %s may name a node of %s: say --link %sCOLUMN:%s:%[3]s for each that does, or --link %[4]snone", found[0].name, found[1].name, label, t.optionScope(), linkType)
		default:
			t.plan.Guessed = true
			for _, c := range found {
				t.link(c, linkType, label)
			}
		}
	}
	return doubt
}

func (t roleFinder) guessType(edgeList bool) {
	t.plan.Guessed = true
	switch c := t.column("type"); {
	case c != nil && c.directions > 0 && c.directions+c.empty == t.rows:
		t.note("the column %s has Gephi's directions, and stays a property; %s", c.name, undirectedNote)
	case c != nil && c != t.from && c != t.to:
		t.typeColumn, c.property = c, ""
		t.note("the column %s has the types of the relationships; --type gives all one type", c.name)
		return
	}
	t.namedByFile = "type"
	t.relationshipType = strings.ToUpper(strings.Join(t.stem(), "_"))
	if t.relationshipType == "" && edgeList {
		t.relationshipType = defaultType
	}
}

// numbering has the characters of a number at the end of a file's name.
const numbering = "0123456789-_ ()"

// stem returns the words of the file's name, without a number at its end.
func (t roleFinder) stem() []string {
	stem, _ := t.nameParts()
	return strings.FieldsFunc(strings.TrimRight(norm.NFC.String(stem), numbering), func(r rune) bool { return !unicode.In(r, unicode.Letter, unicode.Digit, unicode.Mark) })
}

// words returns the stem with capitals, and in the singular.
func (t roleFinder) words() []string {
	words := t.stem()
	for i, word := range words {
		if word == strings.ToUpper(word) {
			word = strings.ToLower(word)
		}
		first, size := utf8.DecodeRuneInString(word)
		words[i] = string(unicode.ToUpper(first)) + word[size:]
		if i == len(words)-1 {
			words[i] = singular(words[i])
		}
	}
	return words
}

// plurals has endings of English nouns and their singular; the first that fits counts.
var plurals = [][2]string{
	{"People", "Person"}, {"Children", "Child"}, {"ovies", "ovie"}, {"Series", "Series"}, {"pecies", "pecies"}, {"News", "News"}, {"ies", "y"},
	{"sses", "ss"}, {"xes", "x"}, {"ches", "ch"}, {"shes", "sh"}, {"ss", "ss"}, {"us", "us"}, {"is", "is"}, {"s", ""},
}

func singular(noun string) string {
	for _, ending := range plurals {
		if stem, found := strings.CutSuffix(noun, ending[0]); found {
			return stem + ending[1]
		}
	}
	return noun
}
