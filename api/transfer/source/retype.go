package source

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// A query for the postcode '12345' misses the number 12345, and which file has the 01581 that makes postcodes text is chance. So a
// property of a label or a type has one type: the one that an option gives, else the one that the database has for it, else one that
// suits all files. A column gets another type than its own only if no value loses anything.

// Owner is the label of some nodes, or the type of some relationships.
type Owner struct {
	Name         string
	Relationship bool
}

// owner returns what the rows become. Where a column says that, the table's name stands in, and named is false.
func (t *table) owner() (o Owner, named bool) {
	if t.from != nil && t.key == nil {
		return Owner{cmp.Or(t.relationshipType, strings.Join(t.roles().words(), "")), true}, t.typeColumn == nil
	}
	return Owner{Name: cmp.Or(t.labels...)}, !t.labelled
}

// member is a column with its table.
type member struct {
	t *table
	*column
}

// families returns the sets of several columns that hold one property, unless the files themselves give them all their types.
func (p *Plan) families() (families [][]member) {
	type property struct {
		Owner
		name string
	}
	places := map[property]int{}
	for _, t := range p.tables {
		o, _ := t.owner()
		for _, c := range t.columns {
			if t.preview.problem != nil || o.Name == "" || c.property == "" {
				continue
			}
			at, known := places[property{o, c.property}]
			if !known {
				at = len(families)
				families = append(families, nil)
				places[property{o, c.property}] = at
			}
			families[at] = append(families[at], member{t, c})
		}
	}
	return slices.DeleteFunc(families, func(family []member) bool {
		return len(family) < 2 || !slices.ContainsFunc(family, func(m member) bool { return m.t.plain && !m.declared && (m.t.typed == nil || m.t.worksheet) })
	})
}

// kind returns the one kind of a column's values; that of null if it has none or several, or if they are lists or objects.
func (m member) kind() value.Kind {
	k := &m.kinds
	switch {
	case m.becomes != value.KindNull:
		return m.becomes
	case m.typ.List, m.declared && m.empty+m.nullTexts == m.t.rows:
	case m.declared, m.asWritten, m.t.typed == nil && m.tally.Cells() > 0:
		return m.typ.Kind
	case k.all > 0 && (m.typ.Kind != value.KindString || k.counts[value.KindString] == k.all):
		return m.typ.Kind
	}
	return value.KindNull
}

// isBlank reports whether a column of plain CSV has nothing but missing values and "", so that it shows no type.
func (m member) isBlank() bool {
	return m.t.isPlainText() && !m.declared && m.tally.Cells() == 0 && m.quotedNull.Line == 0 && m.missing.Line == 0 && m.typ == stringType
}

// open reports whether nothing but its values has decided a column's type.
func (m member) open() bool { return m.t.plain && !m.declared && m.kind() != value.KindNull }

// alignTypes gives the columns of each family the narrowest type that holds all their values.
func (p *Plan) alignTypes() error {
	for _, family := range p.families() {
		common, by := value.KindNull, ""
		for _, m := range family {
			switch kind := m.kind(); {
			case kind == value.KindNull, kind == common, wider[kind] == common && common != value.KindNull, common == value.KindString:
			case common == value.KindNull, wider[common] == kind:
				common, by = kind, m.t.Name
			default:
				common, by = value.KindString, m.t.Name
			}
		}
		blank := slices.DeleteFunc(slices.Clone(family), func(m member) bool { return !m.isBlank() })
		family = slices.DeleteFunc(family, func(m member) bool { return !m.open() })
		if common == value.KindFloat {
			if doubt, isKey := respelledAmong(family); isKey {
				common = value.KindString
			} else if doubt != nil {
				return doubt
			}
		}
		for _, m := range family {
			if _, obstacle, err := m.obstacle(common); err != nil {
				return err
			} else if obstacle != "" {
				common = value.KindString
			}
		}
		for _, m := range family {
			if common == value.KindString && m.kind() != common && m.missingIsNull {
				return m.t.named(m.t.surveyor().doubtMissing(m.column))
			}
			m.become(common, fmt.Sprintf("it must suit %s too", by))
		}
		for _, m := range blank {
			m.typ.Kind = cmp.Or(common, value.KindString)
		}
	}
	return nil
}

// obstacle returns the first value of the column that a kind cannot hold, with its line; "" if there is none.
func (m member) obstacle(kind value.Kind) (line int, text string, err error) {
	if kind == value.KindString || kind == m.kind() {
		return 0, "", nil
	}
	err = m.t.scan(func(at int, cells []sheet.Cell) error {
		if m.t.isNull(m.column, cells[m.at]) || m.t.typed != nil && m.t.cells[m.at].Error {
			return nil
		}
		v, bad := m.t.parseOwn(m.column, cells[m.at].Text) // which is a bad line anyway
		if _, exact := converted(v, kind); bad == nil && !exact {
			line, text = at, fmt.Sprintf("%.40q", cells[m.at].Text)
			return io.EOF
		}
		return nil
	})
	return line, text, err
}

func (m member) become(kind value.Kind, why string) {
	switch own := m.kind(); {
	case own == kind:
	case kind == value.KindString && isNumber(own):
		m.becomes = value.KindNull
		m.t.surveyor().keepAsWritten(m.column, why)
		m.t.typeLinks()
	default:
		m.becomes = kind
		m.t.note("%s has the type %s, because %s; --column %[1]s:%[4]s keeps its own", m.name, record.Type{Kind: kind}, why, m.typ)
	}
}

func (c *column) storedType() record.Type {
	if c.becomes != value.KindNull {
		return record.Type{Kind: c.becomes}
	}
	return c.typ
}

// parse returns the value of a cell that is not null, as it is to be stored.
func (t *table) parse(c *column, text string) (value.Value, error) {
	if c.becomes == value.KindString {
		return value.String(t.text(text)), nil
	}
	v, err := t.parseOwn(c, text)
	if err != nil || c.becomes == value.KindNull {
		return v, err
	}
	if v, exact := converted(v, c.becomes); exact {
		return v, nil
	}
	return value.Null, fmt.Errorf("%.40q is no %s", text, c.storedType())
}

// converted returns a value in another kind, and whether it is still the same.
func converted(v value.Value, kind value.Kind) (_ value.Value, exact bool) {
	own := v.Kind()
	if own == kind || own == value.KindNull {
		return v, true
	}
	text := cellText(v)
	switch {
	case own == value.KindFloat && kind == value.KindInt:
		n, whole := v.Whole()
		return value.Int(n), whole && n <= maxExactInteger && n >= -maxExactInteger
	case own == value.KindInt && kind == value.KindFloat:
		return value.Float(float64(v.Int())), v.Int() <= maxExactInteger && v.Int() >= -maxExactInteger
	case own == value.KindDate && kind == value.KindLocalDateTime:
		return value.LocalDateTimeOf(value.LocalDateTime{EpochSeconds: v.Date().EpochDays * 86400}), true
	case own == value.KindLocalDateTime && kind == value.KindDate:
		at := v.LocalDateTime()
		return value.DateOf(value.Date{EpochDays: at.EpochSeconds / 86400}), at.EpochSeconds%86400 == 0 && at.Nano == 0
	case own != value.KindString, kind == value.KindList:
		return v, false
	}
	parsed, err := record.Type{Kind: kind}.Parse(text, "", nil)
	if err != nil {
		return v, false
	}
	return parsed, cellText(parsed) == text || sheet.Whole(cellText(parsed)) == text
}

// AdoptTypes gives the columns whose types were inferred those that the database has for their properties. stored returns these for
// some properties of an owner, in any letter case, and may return more.
func (p *Plan) AdoptTypes(stored func(o Owner, properties []string) (map[string][]value.Kind, error)) error {
	var owners []Owner
	members := map[Owner][]member{}
	for _, t := range p.tables {
		o, named := t.owner()
		if !named { // any label or type, for the spellings alone
			o.Name = ""
		}
		for _, c := range t.properties {
			if m := (member{t, c}); named && (m.open() || m.isBlank()) || p.Merge && !c.renamed && !t.exported {
				if members[o] == nil {
					owners = append(owners, o)
				}
				members[o] = append(members[o], m)
			}
		}
	}
	defer p.describeTables()
	if err := p.adoptTypesOfEnds(stored); err != nil {
		return err
	}
	for _, o := range owners {
		var properties []string
		for _, m := range members[o] {
			properties = append(properties, m.property)
		}
		slices.Sort(properties)
		kinds, err := stored(o, slices.Compact(properties))
		if err != nil {
			return err
		}
		for _, m := range members[o] {
			if stored := kinds[m.property]; m.isBlank() && len(stored) > 0 && !slices.Contains(stored, value.KindString) && o.Name != "" {
				m.typ.Kind = stored[0] // so "" is no value
			}
			if m.t.preview.problem = m.t.named(cmp.Or(m.checkSpelling(kinds), m.adopt(o, kinds[m.property]))); m.t.preview.problem != nil {
				return m.t.preview.problem
			}
		}
	}
	return nil
}

// adoptTypesOfEnds gives the nodes that relationships create a text as their key, if the stored ones have that.
func (p *Plan) adoptTypesOfEnds(stored func(Owner, []string) (map[string][]value.Kind, error)) error {
	isText := map[[2]string]bool{} // by label and property
	for _, t := range p.tables {
		for _, c := range append([]*column{t.from, t.to}, t.links...) {
			if c == nil || c.implied == nil || !c.implied.integer || c.namedKey != nil || t.columns[c.at].declared {
				continue
			}
			key := [2]string{c.implied.labels[0], c.implied.property}
			if _, asked := isText[key]; !asked {
				kinds, err := stored(Owner{Name: key[0]}, []string{key[1]})
				isText[key] = slices.Equal(kinds[key[1]], []value.Kind{value.KindString})
				if err != nil {
					return err
				}
			}
			c.implied.integer = !isText[key]
		}
	}
	return nil
}

// checkSpelling refuses to merge a column beside a stored property that differs from it only in letter case or signs.
func (m member) checkSpelling(stored map[string][]value.Kind) error {
	for _, name := range slices.Sorted(maps.Keys(stored)) {
		isSimilar := sheet.LettersAndDigits(name) == sheet.LettersAndDigits(m.property) && sheet.LettersAndDigits(name) != ""
		if m.t.plan.Merge && !m.renamed && stored[m.property] == nil && isSimilar && cmp.Or(m.t.column(name), m.column) == m.column {
			return fmt.Errorf("the database has the property %s, and %s would be another: say --column %[2]s:auto:%[1]s, or --column %[2]s:auto:%[2]s to have both", name, m.property)
		}
	}
	return nil
}

// doubtKey asks for the type of a key whose labels or types come from a column, if the database has that property in another type, which
// a merge would not find. Integers and their texts find each other.
func (m member) doubtKey(kinds []value.Kind) error {
	isPlain := func(kind value.Kind) bool { return kind == value.KindInt || kind == value.KindString }
	for _, kind := range kinds {
		if own := m.kind(); m.open() && m.isMergeKey() && kind != own && kind != value.KindList && !(isPlain(kind) && isPlain(own)) {
			return fmt.Errorf("%s: the database has this key as %s, and the file as %s: say --column %[1]s:%[2]s, or --column %[1]s:%[3]s", m.name, record.Type{Kind: kind}, m.storedType())
		}
	}
	return nil
}

// adopt gives a column the first of some kinds that holds its values, unless it has one of them.
func (m member) adopt(o Owner, kinds []value.Kind) (refused error) {
	if o.Name == "" {
		return m.doubtKey(kinds)
	} else if !m.open() || slices.Contains(kinds, m.kind()) {
		return nil
	}
	for _, kind := range kinds {
		line, obstacle, err := m.obstacle(kind)
		if err != nil {
			return err
		}
		if m.t.plan.Merge && m.property == m.t.mergeProperty && isNumber(kind) && isNumber(m.kind()) {
			return fmt.Errorf("%s: the stored keys are of the type %s, so 3.0 and 3 may be one key or two: say --column %[1]s:%[2]s or --column %[1]s:string", m.name, record.Type{Kind: kind})
		} else if kind == value.KindString && m.kind() == value.KindFloat && m.t.typed != nil && !m.t.worksheet {
			return fmt.Errorf("%s: the database has texts, and a number of this file does not tell 3.1 from 3.10: write it as a text, or say --column %[1]s:string or --column %[1]s:double", m.name)
		} else if kind == value.KindString && m.missingIsNull {
			return m.t.surveyor().doubtMissing(m.column)
		} else if obstacle == "" {
			m.become(kind, "the database has it so")
			return nil
		}
		name := "TYPE[]"
		if kind != value.KindList {
			name = record.Type{Kind: kind}.String()
		}
		refused = record.Faultf(line, m.at+1, "%s: the database has this property of %s as %s, which would change %s: say --column %[1]s:%[3]s to convert it, or --column %[1]s:%[5]s to have both types",
			m.name, o.Name, name, obstacle, m.storedType())
	}
	return refused
}
