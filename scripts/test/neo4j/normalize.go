package neo4j

import (
	"bytes"
	"compress/gzip"
	"encoding/hex"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// row has the values of a row by their columns.
type row = map[string]any

// side is the answer of one server to a case.
type side struct {
	*Case
	neo4j bool
}

// normalizer removes a known difference from a row, and nothing else. It returns nil to leave the row out.
type normalizer func(s side, r row) row

// equalAfter holds if the rows differ only in what the normalizers remove.
func equalAfter(normalizers ...normalizer) condition {
	normalized := func(s side, a Answer) (rows []Value) {
		for _, v := range a.Rows {
			r := row{}
			for i, cell := range v.decode().([]any) {
				r[a.Columns[i]] = cell
			}
			for i := 0; i < len(normalizers) && r != nil; i++ {
				r = normalizers[i](s, r)
			}
			if r != nil {
				rows = append(rows, ValueOf(r))
			}
		}
		if !s.Ordered {
			slices.Sort(rows)
		}
		return rows
	}
	return func(o outcome) bool {
		return o.how == OtherRows && slices.Equal(normalized(side{o.Case, false}, o.got), normalized(side{o.Case, true}, o.want))
	}
}

// inNeo4j normalizes only Neo4j's rows, so Nexus must have the normal form. inNexus is the reverse.
func inNeo4j(n normalizer) normalizer { return onSide(true, n) }
func inNexus(n normalizer) normalizer { return onSide(false, n) }

func onSide(neo4j bool, n normalizer) normalizer {
	return func(s side, r row) row {
		if s.neo4j != neo4j {
			return r
		}
		return n(s, r)
	}
}

// each changes every value of a type, at any depth.
func each[T any](change func(T) any) normalizer {
	var walk func(v any) any
	walk = func(v any) any {
		switch v := v.(type) {
		case []any:
			for i := range v {
				v[i] = walk(v[i])
			}
		case map[string]any:
			for key := range v {
				v[key] = walk(v[key])
			}
		}
		if v, ok := v.(T); ok {
			return change(v)
		}
		return v
	}
	return func(_ side, r row) row { return walk(r).(row) }
}

// without removes the columns, and the keys of maps, whose whole name matches.
func without(pattern string) normalizer {
	matches := whole(pattern).MatchString
	return each(func(m map[string]any) any {
		maps.DeleteFunc(m, func(key string, _ any) bool { return matches(key) })
		return m
	})
}

// withoutRows leaves out the rows that have a string in a column, whose whole matches.
func withoutRows(column, pattern string) normalizer {
	matches := whole(pattern).MatchString
	return func(_ side, r row) row {
		if text, ok := r[column].(string); ok && matches(text) {
			return nil
		}
		return r
	}
}

func replacing(pattern, with string) normalizer {
	part := re(pattern)
	return each(func(text string) any { return part.ReplaceAllString(text, with) })
}

var (
	sortedLists = each(func(list []any) any {
		slices.SortFunc(list, func(a, b any) int { return strings.Compare(string(ValueOf(a)), string(ValueOf(b))) })
		return list
	})
	// fourDigits also drops the type of a number.
	fourDigits = each(func(v any) any {
		if n, ok := v.(int64); ok {
			v = float64(n)
		}
		if f, ok := v.(float64); ok {
			return strconv.FormatFloat(f, 'g', 4, 64)
		}
		return v
	})
	anyInteger = each(func(int64) any { return 0 })
	// idsInText are those of element ids, and of what APOC writes as JSON, CSV or Cypher.
	idsInText = replacing(`(?m)("id":"|\b_id:|^"|,,"|^[45]:)(?:\d+","\d+|[\w-]+:\d+$|\d+)`, "$1#")
	// sortedLines and sortedWords remove the order of entities, and of the keys of each.
	sortedLines = each(func(text string) any { return strings.Join(slices.Sorted(strings.SplitSeq(text, "\n")), "\n") })
	sortedWords = each(func(text string) any {
		lines := strings.Split(text, "\n")
		for i, line := range lines {
			lines[i] = strings.Join(slices.Sorted(slices.Values(word.FindAllString(line, -1))), " ")
		}
		return strings.Join(lines, "\n")
	})
	// word keeps a key together with a plain value.
	word = regexp.MustCompile(`[^\s,{}\[\]]+|[{}\[\]]`)

	decompressed = each(func(m map[string]any) any {
		text, _ := m["$bytes"].(string)
		packed, _ := hex.DecodeString(text) // what is no gzip stays as it is
		if reader, err := gzip.NewReader(bytes.NewReader(packed)); err == nil {
			if plain, err := io.ReadAll(reader); err == nil {
				return map[string]any{"$gzip": hex.EncodeToString(plain)}
			}
		}
		return m
	})
)

// inColumn changes one column.
func inColumn(name string, change func(s side, v any) any) normalizer {
	return func(s side, r row) row {
		if v, ok := r[name]; ok {
			r[name] = change(s, v)
		}
		return r
	}
}

// nullUnlessEntity replaces the other items of the list x by null.
var nullUnlessEntity = inColumn("x", func(s side, v any) any {
	tag := "$" + strings.ToLower(strings.TrimSuffix(strings.TrimPrefix(s.Kind, "apoc.convert.to"), "List"))
	list, _ := v.([]any)
	for i, item := range list {
		if m, _ := item.(map[string]any); m[tag] == nil {
			list[i] = nil
		}
	}
	return v
})

// withoutThirdQuartile removes the second of the default percentiles. Of three values, APOC's histogram takes the second for it.
var withoutThirdQuartile = inColumn("x", func(s side, v any) any {
	if list, _ := v.([]any); len(s.Arguments) == 1 && len(list) > 1 {
		return slices.Delete(list, 1, 2)
	}
	return v
})

// onlyNulls removes the length of the list x if it has nothing else.
var onlyNulls = inColumn("x", func(_ side, v any) any {
	if list, ok := v.([]any); ok && !slices.ContainsFunc(list, func(item any) bool { return item != nil }) {
		return "nulls"
	}
	return v
})

// rootWithoutRelationship removes the keys such as r.name from the root of a tree.
var rootWithoutRelationship = inColumn("value", func(_ side, v any) any {
	root, _ := v.(map[string]any)
	maps.DeleteFunc(root, func(key string, _ any) bool { return strings.Contains(key, ".") })
	return v
})

var oldValueAsText = inColumn("oldValue", func(_ side, v any) any {
	if _, isText := v.(string); isText {
		return v
	}
	return string(ValueOf(v))
})

// unusedKeys leaves out the property keys that the setup does not write.
func unusedKeys(s side, r row) row {
	if key, ok := r["propertyKey"].(string); ok && !re(`[{ ]`+regexp.QuoteMeta(key)+`: `).MatchString(strings.Join(s.Setup, " ")) {
		return nil
	}
	return r
}

// countedForEachLabel divides the observations of a node, or of a relationship from it, by the number of its labels.
func countedForEachLabel(_ side, r row) row {
	for _, column := range []string{"nodeLabels", "sourceNodeLabels"} {
		labels, _ := r[column].([]any)
		for _, count := range []string{"propertyObservations", "totalObservations"} {
			if n, ok := r[count].(int64); ok && len(labels) > 0 {
				r[count] = n / int64(len(labels))
			}
		}
	}
	return r
}

// withoutOtherForms leaves out a text that a search finds without having the very word, if either has one of some characters.
func withoutOtherForms(characters string) normalizer {
	has := re(characters).MatchString
	return func(s side, r row) row {
		text, isText := r["node.t"].(string)
		if !isText {
			return r
		}
		if sought := s.Parameters.decode().(map[string]any)["q"].(string); has(text+sought) && !slices.Contains(strings.Fields(text), sought) {
			return nil
		}
		return r
	}
}
