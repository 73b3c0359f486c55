package source

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/hivellm/nexus/api/transfer/sheet"
)

var (
	// anyExtension matches what may be the extension of an unknown format, as in iris.data.
	anyExtension = regexp.MustCompile(`^[a-z]{1,4}$`)
	oneWord      = regexp.MustCompile(`^[\p{Ll}\p{Lo}\pM]*$`)
)

// refuseDoubts refuses guesses that would silently give a wrong graph: nodes for rows that name two ends alike, as in
// Person.id|Person.id, and a label or type from only a part of the file's name.
func (t roleFinder) refuseDoubts() error {
	file := strings.TrimSuffix(t.optionScope(), "=")
	if len(t.columns) > 1 && t.from == nil && t.namedByFile == "label" {
		if a, b := t.columns[0], t.columns[1]; b.repeats == a || strings.EqualFold(a.name, strings.TrimSuffix(b.name, ".1")) { // pandas renames the second
			return fmt.Errorf("%s and %s seem to be the ends of relationships: say --from %[1]s:LABEL --to %[2]s:LABEL; or, if the rows are nodes, --label %[3]s=LABEL", a.name, b.name, file)
		}
	}
	if t.namedByFile == "" || t.namedByFile == "label" && t.from != nil {
		return nil
	}
	first, later := t.nameParts()
	option := fmt.Sprintf("--%s %s=%s", t.namedByFile, file, strings.ToUpper(t.namedByFile))
	switch {
	case t.plan.Merge && (filepath.Dir(t.Name) != "." || t.worksheet || t.array != "" && t.document == nil || later != "" || !oneWord.MatchString(first)):
		return fmt.Errorf("a %s drops a part of the path or of the table's name, which may tell the table from another that a merge would overwrite: say %s", t.namedByFile, option)
	case strings.ContainsFunc(later, unicode.IsLetter) && (!anyExtension.MatchString(later) || !strings.HasSuffix(t.Name, later)):
		return fmt.Errorf("its name has several parts, of which any may name the table: say %s", option)
	}
	return nil
}

// refuseVagueNames refuses an option that spells no column's name exactly, and fits several.
func (t roleFinder) refuseVagueNames() error {
	for _, option := range columnOptions {
		for _, text := range t.given[option] {
			name, _, _ := strings.Cut(text, ":")
			if fit := t.columnsLike(name); len(fit) > 1 && sheet.Fold(name) != "" && t.column(name).name != name {
				return &OptionError{option, text, fmt.Sprintf("it fits both %s and %s: spell the name as in the header", fit[0].name, fit[1].name)}
			}
		}
	}
	return nil
}

// refuseRivals refuses a key or an end that was chosen by its name, if another column has such a name too.
func (t roleFinder) refuseRivals() error {
	if !t.plain || t.edgeListed {
		return nil
	}
	findsByKey := t.plan.Merge && t.mergeKey() == "" || slices.ContainsFunc(t.plan.tables, func(o *table) bool { return o.from != nil || o.links != nil })
	if keys := t.possibleKeys(); len(keys) > 1 && t.given.one("id") == "" && slices.Contains(keys, t.key) && findsByKey {
		return fmt.Errorf("either %s or %s may be the id of the nodes: say --id %s%[1]s or --id %[3]s%[2]s", keys[0].name, keys[1].name, t.optionScope())
	}
	for _, end := range []struct {
		option string
		*column
	}{{"from", t.from}, {"to", t.to}} {
		given, _, _ := strings.Cut(t.given.one(end.option), ":")
		if rivals := t.possibleEnds(end.option); len(rivals) > 1 && t.column(given) == nil && slices.Contains(rivals, end.column) {
			return fmt.Errorf("either %s or %s may be an end of the relationships: name both ends with --from %sCOLUMN --to %[3]sCOLUMN", rivals[0].name, rivals[1].name, t.optionScope())
		}
	}
	return nil
}

// doubtEdges refuses a table with columns that are named like ends if it also has a sign of nodes, and no option says what it is.
func (t roleFinder) doubtEdges() error {
	from, to := t.edgeList()
	said := slices.ContainsFunc([]string{"type", "type-column", "from", "to", "ends"}, func(name string) bool { return t.given.one(name) != "" })
	if !t.plain || from == nil || t.rows == 0 || said || t.edgeListed || t.holdsLinks() {
		return nil
	}
	mayBeRanges := sheet.Fold(from.name) == "from" && isNumber(from.typ.Kind) && t.plan.files == 1
	if !mayBeRanges && !t.mayBeNodes(from, to) {
		return nil
	}
	return fmt.Errorf("each row may be a relationship from %s to %s, or a node: say --type %sTYPE or --label %[3]sLABEL", from.name, to.name, t.optionScope())
}

// mayBeNodes reports whether another column than that of the types comes before the two ends. The fields of JSON have no order, so there an id or a name counts.
func (t roleFinder) mayBeNodes(from, to *column) bool {
	if t.typed != nil && t.Table == nil {
		return t.likelyKey() != nil || t.column("name", "title") != nil
	}
	return slices.ContainsFunc(t.columns[:max(from.at, to.at)], func(c *column) bool { return c != from && c != to && c != t.column("type") && !c.unnamed })
}

// nameParts cuts the table's name, without the extensions of formats, at its first dot.
func (t roleFinder) nameParts() (first, later string) {
	name := t.tableName()
	for {
		suffix := strings.ToLower(filepath.Ext(name))
		if suffix == "" || extensions[suffix] == "" && !slices.Contains(neutralExtensions, suffix) && !slices.Contains(containerExtensions, suffix) {
			first, later, _ = strings.Cut(name, ".")
			return first, later
		}
		name = name[:len(name)-len(suffix)]
	}
}
