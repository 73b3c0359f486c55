package source

import (
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// Spark, Hive, pyarrow, Dask and DuckDB write a table as a directory of part files. Directories such as country=DE between the two
// hold the values of columns that the files lack.

var (
	// partFile matches names that only a program gives; numberedFile those that are a part's in Parquet or in a partition.
	partFile     = regexp.MustCompile(`^(?:part-(?:[mr]-)?\d{5}|\d{6}_\d+(?:$|[._])|(?:\d+-)*[0-9a-f]{8}(?:-?[0-9a-f]{4}){3}-?[0-9a-f]{12}|\d{8}_\d{6}_\d{5}_)`)
	numberedFile = regexp.MustCompile(`^(?:(?:part|chunk)[-_.]\d+|data(?:_\d{1,3})+|data_[0-9a-f-]{36}|\d+)(?:$|[-.])`)
	shardSuffix  = regexp.MustCompile(`-\d{5}-of-\d{5}.*`)
	partitionDir = regexp.MustCompile(`^([\pL_][^=]*)=(.*)$`)
)

// nullPartitions stand for no value.
var nullPartitions = []string{"__HIVE_DEFAULT_PARTITION__", "NULL"}

// partitionColumn is a column of the table in a directory.
type partitionColumn struct{ directory, name string }

type partitionValue struct{ name, text string }

func (f File) isParquet() bool { return f.Table != nil && f.Table.Format == "parquet" }

// partitions returns the directory of the file's table, and the values in the names of those below it.
func (f File) partitions() (directory string, values []partitionValue) {
	directory = filepath.Dir(f.Name)
	if base := filepath.Base(f.Name); !f.Found && !f.isParquet() && !partFile.MatchString(base) && !numberedFile.MatchString(base) {
		return directory, nil
	}
	for ; ; directory = filepath.Dir(directory) {
		parts := partitionDir.FindStringSubmatch(filepath.Base(directory))
		if parts == nil {
			slices.Reverse(values)
			return directory, values
		}
		if slices.Contains(nullPartitions, parts[2]) {
			parts[2] = ""
		}
		values = append(values, partitionValue{unescapePath(parts[1]), unescapePath(parts[2])})
	}
}

func unescapePath(text string) string {
	if plain, err := url.PathUnescape(text); err == nil {
		text = plain
	}
	return strings.ToValidUTF8(text, "\uFFFD")
}

// partOf returns the directory of the file's table, and whether the file is named like one of its parts.
func (f File) partOf() (directory string, isPart bool) {
	base := filepath.Base(f.Name)
	directory, values := f.partitions()
	return directory, partFile.MatchString(base) || numberedFile.MatchString(base) && (f.isParquet() || values != nil) || values != nil && strings.HasPrefix(base, "data.")
}

// tableName returns the name from which a label or a type is guessed: the file's, or for a part file its table's.
func (f File) tableName() string {
	base := filepath.Base(f.Name)
	directory, isPart := f.partOf()
	switch name := strings.Trim(filepath.Base(directory), "./"); {
	case !isPart:
		return shardSuffix.ReplaceAllString(base, "")
	case name != "":
		return name
	case strings.HasPrefix(base, "data"):
		return "data"
	}
	return "part"
}

// partitionKinds gives each column one type in all files: the one that keeps every value as it is written.
func partitionKinds(files []File) map[partitionColumn]value.Kind {
	kinds := map[partitionColumn]value.Kind{}
	for _, f := range files {
		directory, values := f.partitions()
		for _, v := range values {
			if v.text == "" || f.LeftOut != "" {
				continue
			}
			c, kind := partitionColumn{directory, v.name}, exactKind(v.text)
			if other, known := kinds[c]; known && other != kind {
				kind = value.KindString
			}
			kinds[c] = kind
		}
	}
	return kinds
}

func exactKind(text string) value.Kind {
	for _, kind := range []value.Kind{value.KindInt, value.KindFloat, value.KindBool, value.KindDate} {
		if v, err := (record.Type{Kind: kind}).Parse(text, "", nil); err == nil && strings.EqualFold(cellText(v), text) {
			return kind
		}
	}
	return value.KindString
}

// addPartition adds the columns that the file's directories name, unless the file has them too.
func (t *table) addPartition() {
	directory, values := t.partitions()
	for _, v := range values {
		if t.column(v.name) != nil || t.exported {
			continue
		}
		c := &column{at: len(t.columns), name: v.name, property: v.name, typ: stringType, declared: true}
		if kind, known := t.plan.partitions[partitionColumn{directory, v.name}]; known {
			c.typ.Kind = kind
		}
		t.columns = append(t.columns, c)
		t.partition = append(t.partition, sheet.Cell{Text: v.text})
		t.plan.addNote(filepath.Base(directory) + ": the column " + v.name + " is read from the names of the directories")
	}
}
