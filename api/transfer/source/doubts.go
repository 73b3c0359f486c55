package source

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

var (
	// idName matches Person.id, person_id and personID, but not paid.
	idName = regexp.MustCompile(`(?i:[^\pL]id)$|\p{Ll}I[dD]$`)
	// qualifiedName matches User.name.
	qualifiedName = regexp.MustCompile(`^\p{Lu}\pL+\.\p{Ll}\pL+$`)
	// namesNoTable matches a part of a file's name that is a date, a number, a version or an extension.
	namesNoTable = regexp.MustCompile(`(?i)^(\PL*|v\d+|[\d-]+t[\d:-]+z?|part[_-]*\d[\d_-]*|[ctps]sv|te?xt|dat|tab|tbl|edgelist|jsonl?|ndjson|xls[xm]?|parquet|pq|snappy|zstd|gz|gzip|lz4|(?-i:c)\d+)$`)
	// namesVariant matches a part that says which copy of a table a file has: its state, its share, its language or its encoding.
	namesVariant = regexp.MustCompile(`(?i)^(clean(ed)?|raw|final|fixed|filtered|sorted|merged|processed|updated|new|old|orig(inal)?|latest|copy|backup|bak|tmp|` +
		`export|dump|out(put)?|data|nodes|edges|all|full|small|large|min|sample|example|train|test|dev|valid|utf-?(8|16)|[a-z]{2}([-_][a-z]{2})?)[\d_ ()-]*$`)
	// mayNameTable matches those variants that tables are called too: erp.PO.csv, Lab.Test.csv.
	mayNameTable = regexp.MustCompile(`(?i)^(data|out(put)?|sample|example|test|[a-z]{2})[\d_ ()-]*$`)
	// anyTable matches what programs call the file in the directory of each table.
	anyTable = regexp.MustCompile(`(?i)^((batch|chunk|file|(un)?load|page|part|run|shard|sheet)[_-]*\d|all|current|data|delta|dump|export|extract|full|latest|out(put)?|query|results?|rows|snapshot|table|\PL)+$`)
	// capitalWord matches what is rather a table than an extension or a variant.
	capitalWord = regexp.MustCompile(`^\p{Lu}\p{Ll}`)
	// defaultSchemas names the default schemas of SQL Server, PostgreSQL, SQLite and DuckDB, and Hive.
	defaultSchemas = []string{"dbo", "public", "main", "default"}
)

// refuseDoubts refuses guesses that would silently give a wrong graph: nodes for rows that name two ends alike, as in
// Person.id|Person.id, and a label or type from a name that may be SCHEMA.TABLE.
func (t *table) refuseDoubts() error {
	file := filepath.Base(t.Name)
	for i, c := range t.columns {
		first := c.repeats
		if name, renamed := strings.CutSuffix(c.name, ".1"); first == nil && renamed { // by pandas
			first = t.column(name)
		}
		if at := slices.IndexFunc(t.columns[:i], func(o *column) bool { return strings.EqualFold(o.name, c.name) }); first == nil && at >= 0 {
			first = t.columns[at]
		}
		if first != nil && t.from == nil && t.namedByFile == "label" && (t.key == nil || t.key == first) && mayNameEnds(t, first) {
			return fmt.Errorf("%s and %s seem to be the ends of relationships: say --from %[1]s:LABEL --to %[2]s:LABEL; or, if the rows are nodes, --label %[3]s=LABEL", first.name, c.name, file)
		}
	}
	if t.namedByFile == "" || t.namedByFile == "label" && t.from != nil {
		return nil
	}
	first, later := t.nameParts()
	unknown := slices.DeleteFunc(slices.Clone(later), namesVariant.MatchString)
	option := fmt.Sprintf("--%s %s=%s", t.namedByFile, file, strings.ToUpper(t.namedByFile))
	// A merge under the wrong label overwrites the rows of another table, so there any doubt counts.
	if len(later) > 0 && slices.Contains(defaultSchemas, strings.ToLower(first)) || slices.ContainsFunc(unknown, looksLikeTable) ||
		hasDoubtfulPart(t) && (t.plan.Merge || t.sharesFirstPart(first)) {
		return fmt.Errorf("its name has several parts, of which any may name the table: say %s", option)
	}
	if directory := filepath.Base(filepath.Dir(t.Name)); t.plan.Merge && anyTable.MatchString(first) && directory != "." {
		return fmt.Errorf("its name could be that of any table, and its directory may name this one: say %s", option)
	}
	if len(unknown) > 0 {
		t.note("the %s comes from the first part of its name, %s; %s gives another", t.namedByFile, first, option)
	}
	return nil
}

// mayNameEnds reports whether a repeated column is named like a key, or like another table.
func mayNameEnds(t *table, c *column) bool {
	return idName.MatchString(c.name) || len(t.columns) <= 3 && strings.EqualFold(c.name, "id") || qualifiedName.MatchString(c.name) ||
		slices.ContainsFunc(t.plan.keyedBeside(t), func(o *table) bool { return strings.EqualFold(o.labels[0], c.name) })
}

// hasDoubtfulPart reports whether any later part of the table's name could name it, also an unknown extension: shop.orders.
func hasDoubtfulPart(t *table) bool {
	return slices.ContainsFunc(strings.Split(t.tableName(), ".")[1:], func(part string) bool {
		return !namesNoTable.MatchString(part) && (!namesVariant.MatchString(part) || mayNameTable.MatchString(part) || capitalWord.MatchString(part))
	})
}

// nameParts splits the table's name at its dots. Of the later parts it leaves out numbers, dates, versions and extensions.
func (t *table) nameParts() (first string, later []string) {
	parts := strings.Split(t.tableName(), ".")
	if len(parts) > 1 && strings.EqualFold(parts[len(parts)-1], "gz") {
		parts = parts[:len(parts)-1]
	}
	if _, isPart := t.partOf(); !isPart && !t.worksheet && t.document == nil && len(parts) > 1 && !endsInTable(parts) {
		parts = parts[:len(parts)-1] // any extension
	}
	return parts[0], slices.DeleteFunc(parts[1:], namesNoTable.MatchString)
}

// endsInTable reports whether a name lacks an extension, as dbo.Customers and public.customers.
func endsInTable(parts []string) bool {
	const longestExtension = 4
	last := parts[len(parts)-1]
	return capitalWord.MatchString(last) || len(last) > longestExtension && slices.Contains(defaultSchemas, strings.ToLower(parts[0]))
}

// looksLikeTable reports whether a word has a capital or is a plural.
func looksLikeTable(word string) bool {
	initial, size := utf8.DecodeRuneInString(word)
	capitalized := string(unicode.ToUpper(initial)) + word[size:]
	return unicode.IsUpper(initial) || singular(capitalized) != capitalized
}

// sharesFirstPart reports whether a table with other columns and a name that is in doubt too would get the same label or type.
func (t *table) sharesFirstPart(first string) bool {
	return slices.ContainsFunc(t.plan.tables, func(o *table) bool {
		if o.namedByFile != t.namedByFile || slices.Equal(o.names, t.names) {
			return false
		}
		other, _ := o.nameParts()
		return strings.EqualFold(other, first) && hasDoubtfulPart(o)
	})
}

// CheckLabels refuses to merge a file whose label has lost a number or a part of its name, as in export (2).csv, into the nodes of what seems to be another
// table. stored returns the properties of some nodes with a label.
func (p *Plan) CheckLabels(stored func(label string) ([]string, error)) error {
	known := map[string][]string{}
	for _, t := range p.tables {
		file := filepath.Base(t.Name)
		_, dropped := t.nameParts()
		shortened := len(dropped) > 0 || strings.ContainsAny(file, "0123456789")
		if !p.Merge || t.namedByFile != "label" || t.from != nil || !shortened {
			continue
		}
		label := t.labels[0]
		if _, asked := known[label]; !asked {
			properties, err := stored(label)
			if err != nil {
				return err
			}
			known[label] = properties
		}
		theirs := known[label]
		added := slices.IndexFunc(t.properties, func(c *column) bool { return c.empty < t.rows && !slices.Contains(theirs, c.property) })
		lacking := slices.IndexFunc(theirs, func(name string) bool {
			return !slices.ContainsFunc(t.columns, func(c *column) bool { return c.property == name })
		})
		generic := len(theirs) > 0 && (len(label) == 1 || anyTable.MatchString(label))
		if generic && (added >= 0 || lacking >= 0) {
			return t.named(fmt.Errorf("its name could be that of any table, and the nodes of %s have other properties: say --label %s=LABEL, which may be %[1]s", label, file))
		}
		if generic {
			t.note("its rows are merged into the stored nodes of %s, as a label drops numbers; --label %s=LABEL gives another", label, file)
		}
		if added >= 0 && lacking >= 0 {
			return t.named(fmt.Errorf("it has %s but not %s, unlike the nodes of %s, so it may be another table: say --label %s=LABEL, which may be %[3]s",
				t.properties[added].property, theirs[lacking], label, file))
		}
	}
	return nil
}
