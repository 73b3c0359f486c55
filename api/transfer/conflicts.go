package transfer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/value"
)

// An empty cell may say that a value is gone, or nothing. A changed key may replace a link, or add one, and a label likewise. Unless options decide that, Check
// looks whether the database has such a value, link or label, and stops the import if so.

// A query asks about at most probeRows records, whose keys take at most about probeBytes, and whose values answerFactor times that.
const probeRows, probeBytes, answerFactor = 4096, 256 << 10, 4

// conflicts compares the records of a merge with the database.
type conflicts struct {
	ctx    context.Context
	im     *Import
	probes map[probeShape]*probe
	shapes []probeShape // in the order of their first records
	rows   int          // in probes
	bytes  int
	first  [subjects]*record.Fault // conflict of each kind; nil for none
	// afterScript says that a script of the import will have changed the database, so its present state answers no question.
	afterScript bool
}

// subject is what a query looks for.
type subject uint8

const (
	storedValues subject = iota // of empty cells
	oldLinks                    // of the type of a row's link, which the row lacks
	lostKeys                    // other links, which may have been made from a value that the row changes
	oldLabels                   // which the row lacks
	oldEnds                     // of a relationship with the row's key
	changedKeys                 // by which the import looks up stored nodes
	renamedKeys                 // that an earlier import has stored as _id
	subjects
)

// The options that make a query unnecessary.
const (
	emptyOptions     = "--empty keep or --empty delete"
	oldLinksOptions  = "--old-links keep or --old-links delete"
	oldLabelsOptions = "--old-labels keep or --old-labels delete"
)

// probeShape is what the records of one query have in common.
type probeShape struct {
	// The query matches a node a or, if relationship is not "", a relationship x from a to b.
	a, b         mergeKey // the zero key finds a node by its id
	relationship string
	key          string // of x
	subject      subject
	endLabel     string        // for oldLinks; "" for any
	anyType      bool          // for oldEnds
	lookup       source.Lookup // for changedKeys
	keyAdvice    string        // for renamedKeys
}

// probe has the records of one query.
type probe struct {
	keys       [3][]byte              // the literals of those of a, b and x, each with a comma
	rows       map[[3]string]*suspect // by the spellings of the keys of a, b and x
	properties map[string]bool        // whose stored values matter
}

// suspect is a record that may be in conflict with the database.
type suspect struct {
	file  string
	line  int
	empty []string
	kept  [][2]string // the label and the spelling of the key of a link's ends
	// row is a copy of the record, for lostKeys, changedKeys and oldLabels.
	row record.Record
}

// spelling is equal for a key, its twin, and what a query returns for either.
func spelling(key value.Value) string {
	switch key.Kind() {
	case value.KindNull:
		return ""
	case value.KindString:
		return key.Str()
	case value.KindFloat:
		return spellingOf(key)
	}
	return strings.Trim(string(value.AppendJSON(nil, key)), `"`)
}

// appendKey appends the literals of a key and its twin.
func appendKey(list []byte, key value.Value) []byte {
	for _, v := range []value.Value{key, twinOf(key)} {
		if literal, written := record.AppendLiteral(list, v); written && !v.IsNull() {
			list = append(literal, ',')
		}
	}
	return list
}

func (k mergeKey) of(variable string) string {
	if k.label == "" {
		return "id(" + variable + ")"
	}
	return variable + "." + ast.QuoteName(k.property)
}

func (k mergeKey) node(variable string) string {
	if k.label == "" {
		return "(" + variable + ")"
	}
	return "(" + variable + ":" + ast.QuoteName(k.label) + ")"
}

// errAfterScript refuses data whose meaning depends on what the database holds, if a script of the same import changes that first.
var errAfterScript = errors.New("the types, keys and values of the data are compared with the database, which an earlier script of this import changes: import the script by itself first")

// checkOrder sees every record.
func (c *conflicts) checkOrder(r *record.Record) error {
	c.afterScript = c.afterScript || r.Kind == record.Statement && !r.OnlyReads
	if c.afterScript && r.Kind <= record.Relationship && c.im.readsDatabase {
		return errAfterScript
	}
	return nil
}

// add notes a record under the keys of its a, b and x, and asks the database once there are enough.
func (c *conflicts) add(shape probeShape, keys [3]value.Value, s *suspect) error {
	if c.first[shape.subject] != nil {
		return nil
	}
	if c.afterScript {
		return errAfterScript
	}
	p := c.probes[shape]
	if p == nil {
		p = &probe{rows: map[[3]string]*suspect{}, properties: map[string]bool{}}
		c.probes[shape] = p
		c.shapes = append(c.shapes, shape)
	}
	var spellings [3]string
	for i, key := range keys {
		if slices.Contains([]value.Kind{value.KindBytes, value.KindPoint, value.KindVector, value.KindList}, key.Kind()) {
			return fmt.Errorf("a merge by keys of the type %s cannot be compared with the database: say --empty and --old-labels with keep or delete, and %s", record.TypeOf(key), keepLinks)
		}
		before := len(p.keys[i])
		p.keys[i], spellings[i] = appendKey(p.keys[i], key), strings.Clone(spelling(key))
		c.bytes += len(p.keys[i]) - before
	}
	for _, name := range slices.Concat(s.empty, s.row.Keys) {
		p.properties[name] = true
	}
	p.rows[spellings] = s
	c.rows++
	c.bytes = c.bytes + len(s.empty) + len(s.kept)
	if c.rows < probeRows && c.bytes < probeBytes {
		return nil
	}
	return c.ask()
}

// addEntity notes a node or a relationship for each question that no option has answered.
func (c *conflicts) addEntity(m *merger, e entry) (err error) {
	shape, keys := probeShape{a: mergeKey{e.Names[0], e.MergeKey}}, [3]value.Value{keyOf(e.Record)}
	isNode, empty := e.Kind == record.Node, emptyOf(e.Record)
	if !isNode {
		shape.relationship = e.Names[0]
		keys[2] = keys[0]
		shape.a, keys[0] = m.find(e.ends[0])
		shape.b, keys[1] = m.find(e.ends[1])
		if !keys[2].IsNull() {
			shape.key = e.MergeKey
		}
	}
	add := func(about subject, s suspect) {
		shape.subject = about
		s.file = e.file
		s.line = e.Line
		if err == nil {
			err = c.add(shape, keys, &s)
		}
	}
	if len(empty) > 0 && !e.DeletesEmpty {
		add(storedValues, suspect{empty: empty})
	}
	if e.ChecksLabels {
		add(oldLabels, suspect{row: record.Record{Names: slices.Clone(e.Names)}})
	}
	switch {
	case e.KeepsLinks:
	case shape.key != "":
		shape.anyType = e.HasAnyType
		add(oldEnds, suspect{})
	case isNode && len(e.Keys)+len(empty) > 1:
		c.bytes += e.storageBytes / answerFactor
		add(lostKeys, suspect{empty: empty, row: record.Record{Keys: slices.Clone(e.Keys), Values: slices.Clone(e.Values), Links: e.Links, OnlyLinks: e.OnlyLinks}})
	}
	for _, l := range c.im.plan.Lookups {
		if isNode && mayChangeKey(e.Record, l) {
			shape.lookup = l
			c.bytes += e.storageBytes / answerFactor
			add(changedKeys, suspect{empty: empty, row: record.Record{Keys: slices.Clone(e.Keys), Values: slices.Clone(e.Values)}})
		}
	}
	shape.keyAdvice = e.KeyAdvice
	if e.KeyAdvice != "" {
		add(renamedKeys, suspect{})
	}
	return err
}

// addLinks notes the links that a row has, if the database may have others.
func (c *conflicts) addLinks(m *merger, e entry) error {
	shape := probeShape{subject: oldLinks, relationship: e.Names[0], endLabel: e.Replaces.Label}
	s := &suspect{file: e.file, line: e.Line}
	var keys [3]value.Value
	shape.a, keys[0] = m.find(e.ends[0])
	for _, n := range e.kept {
		by, key := m.find(n)
		shape.b, s.kept = cmp.Or(shape.b, by), append(s.kept, [2]string{by.label, strings.Clone(spelling(key))})
	}
	return c.add(shape, keys, s)
}

// ask compares the noted records with the database.
func (c *conflicts) ask() error {
	for _, shape := range c.shapes {
		finders := [subjects]func(probeShape, *probe) error{
			storedValues: c.findValue, oldLinks: c.findLink, lostKeys: c.findLostKeys, oldLabels: c.findLabel, oldEnds: c.findEnds,
			changedKeys: c.findChangedKeys, renamedKeys: c.findRenamedKeys,
		}
		if err := finders[shape.subject](shape, c.probes[shape]); err != nil {
			return err
		}
	}
	clear(c.probes)
	c.shapes = nil
	c.rows = 0
	c.bytes = 0
	return nil
}

func list(literals []byte) string { return "[" + strings.TrimSuffix(string(literals), ",") + "]" }

// match returns the clause that finds the nodes a of a probe.
func (shape probeShape) match(p *probe) string {
	return fmt.Sprintf("MATCH %s WHERE %s IN %s", shape.a.node("a"), shape.a.of("a"), list(p.keys[0]))
}

func quotedList(names []string) string {
	var literals []byte
	for _, name := range names {
		literals = append(value.AppendJSONString(literals, name), ',')
	}
	return list(literals)
}

func (p *probe) propertyList() string { return quotedList(slices.Sorted(maps.Keys(p.properties))) }

func (c *conflicts) findValue(shape probeShape, p *probe) error {
	match := shape.match(p)
	entity := "a"
	keys := shape.a.of("a") + ", null, null"
	if shape.relationship != "" {
		match += fmt.Sprintf(" MATCH (a)-[x:%s]->%s WHERE %s IN %s", ast.QuoteName(shape.relationship), shape.b.node("b"), shape.b.of("b"), list(p.keys[1]))
		entity = "x"
		keys = shape.a.of("a") + ", " + shape.b.of("b") + ", null"
		if shape.key != "" {
			keys = strings.TrimSuffix(keys, "null") + "x." + ast.QuoteName(shape.key)
		}
	}
	advice := emptyOptions
	rows, err := c.query("say "+advice, fmt.Sprintf("%s WITH [%s, [k IN %s WHERE %s[k] <> '']] AS row WHERE row[3] <> [] RETURN collect(row)", match, keys, p.propertyList(), entity))
	for _, row := range rows {
		s := p.rows[[3]string{spelling(row[0]), spelling(row[1]), spelling(row[2])}]
		for _, name := range row[3].List() {
			if s != nil && slices.Contains(s.empty, name.Str()) {
				c.report(storedValues, s, "%s has no value here, but has one in the database: say %s", name.Str(), advice)
			}
		}
	}
	return err
}

func (c *conflicts) findLink(shape probeShape, p *probe) error {
	advice := oldLinksOptions
	if shape.endLabel == "" {
		advice += ", which needs --label with a label that all nodes of the link's table have"
	}
	rows, err := c.query("say "+advice, fmt.Sprintf("%s MATCH (a)-[:%s]->%s RETURN collect([%s, %s, labels(b), id(b)])",
		shape.match(p), ast.QuoteName(shape.relationship), mergeKey{label: shape.endLabel}.node("b"), shape.a.of("a"), shape.b.of("b")))
	for _, row := range rows {
		s := p.rows[[3]string{spelling(row[0])}]
		isKept := func(label value.Value) bool { return slices.Contains(s.kept, [2]string{label.Str(), spelling(row[1])}) }
		if s != nil && !slices.ContainsFunc(row[2].List(), isKept) && !slices.Contains(s.kept, [2]string{"", spelling(row[3])}) {
			c.report(oldLinks, s, "the node has a link %s in the database that this row does not have: say %s", shape.relationship, advice)
		}
	}
	return err
}

func (c *conflicts) findLabel(shape probeShape, p *probe) error {
	advice := oldLabelsOptions
	rows, err := c.query("say "+advice, fmt.Sprintf("%s UNWIND labels(a) AS label RETURN collect([%s, label])", shape.match(p), shape.a.of("a")))
	for _, row := range rows {
		if s := p.rows[[3]string{spelling(row[0])}]; s != nil && !slices.Contains(s.row.Names, row[1].Str()) {
			c.report(oldLabels, s, "the node has the label %s in the database, but not here: say %s", row[1].Str(), advice)
		}
	}
	return err
}

// findEnds reports a row that would be added beside a relationship that has its key, and is no other row's.
func (c *conflicts) findEnds(shape probeShape, p *probe) error {
	key := "x." + ast.QuoteName(shape.key)
	pattern := "x:" + ast.QuoteName(shape.relationship)
	if shape.anyType {
		pattern = "x"
	}
	rows, err := c.query("say "+keepLinks, fmt.Sprintf("MATCH (a)-[%s]->(b) WHERE %s IN %s RETURN collect([%s, %s, %[2]s, type(x), labels(a) + '', labels(b) + ''])",
		pattern, key, list(p.keys[2]), shape.a.of("a"), shape.b.of("b")))
	found := map[*suspect]bool{}
	others := map[string]bool{}
	for _, row := range rows {
		s := p.rows[[3]string{spelling(row[0]), spelling(row[1]), spelling(row[2])}]
		if s != nil && row[3].Str() == shape.relationship && shape.a.isAmong(row[4]) && shape.b.isAmong(row[5]) {
			found[s] = true
		} else {
			others[spelling(row[2])] = true
		}
	}
	for keys, s := range p.rows {
		if others[keys[2]] && !found[s] {
			c.report(oldEnds, s, "a relationship with this %s has other ends or another type in the database: delete it first, or say %s to have both", shape.key, keepLinks)
		}
	}
	return err
}

func (k mergeKey) isAmong(labels value.Value) bool {
	return slices.ContainsFunc(labels.List(), func(label value.Value) bool { return label.Str() == k.label })
}

// report keeps the conflict that comes first in its file.
func (c *conflicts) report(about subject, s *suspect, format string, arguments ...any) {
	if first := c.first[about]; first == nil || first.File == s.file && first.Line > s.line {
		c.first[about] = record.Faultf(s.line, 0, format, arguments...)
		c.first[about].File = s.file
	}
}

// query returns the lists in the list that a query returns. advice says what makes it unnecessary.
func (c *conflicts) query(advice, text string) (rows [][]value.Value, err error) {
	c.im.config.Rest()
	encoded, err := c.im.config.Target.Inspect(c.ctx, text)
	if refused, ok := errors.AsType[*apierror.Error](err); ok && slices.Contains(beyondTheKey, refused.Code) {
		return nil, fmt.Errorf("the merge cannot be compared with the database (%s): %s", refused.Detail, advice)
	} else if err != nil {
		return nil, err
	}
	row, err := value.FromJSON(encoded)
	if err != nil || row.Kind() != value.KindList || len(row.List()) != 1 || row.List()[0].Kind() != value.KindList {
		return nil, errors.New("unexpected answer for the nodes of a merge")
	}
	for _, item := range row.List()[0].List() {
		rows = append(rows, item.List())
	}
	return rows, nil
}

// finish returns the questions that the user must answer; nil for none.
func (c *conflicts) finish() (questions error) {
	if err := c.ask(); err != nil {
		return err
	}
	for _, fault := range c.first {
		if fault != nil && questions == nil {
			questions = fault
		} else if fault != nil {
			questions = fmt.Errorf("%w; %v", questions, fault)
		}
	}
	return questions
}
