package graph

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/fulltext"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/graph/vector"
)

// Neo4j's names of the settings that an index is made with.
const (
	settingDimensions = "vector.dimensions"
	settingSimilarity = "vector.similarity_function"
	settingQuantized  = "vector.quantization.enabled"
	settingQuantizer  = "vector.quantization.type"
	settingExpansion  = "vector.default_search_expansion_factor"
	settingAnalyzer   = "fulltext.analyzer"
)

// Our own settings of a full-text index: see the types partitions and terms.
const (
	settingPartitioned = "fulltext.partitioned"
	settingTerms       = "fulltext.terms"
)

func (d *IndexDefinition) enables(setting string) bool {
	return value.Equivalent(settingOf(d.Settings, setting), value.Bool(true))
}

// setting is one setting of a kind of index.
type setting struct {
	name     string
	standard value.Value // null: none
	// check returns the value to keep, or what would be allowed.
	check func(v value.Value) (kept value.Value, allowed string)
}

// searchSettings has the settings of each kind, by name. The two of HNSW, the expansion factor and the difference between SCALAR and
// BINARY tune Neo4j's method. They are kept for programs that read them back.
var searchSettings = [...][]setting{
	RangeIndex: {{ExpirySetting, value.Null, expiryPeriod}},
	VectorIndex: {
		{settingExpansion, value.Null, between(1, 10_000)},
		{settingDimensions, value.Null, whole(1, vector.MaxDimensions)},
		{"vector.hnsw.ef_construction", value.Int(100), whole(1, 3200)},
		{"vector.hnsw.m", value.Int(16), whole(1, 512)},
		{settingQuantized, value.Bool(true), yesOrNo},
		{settingQuantizer, value.Null, oneOf(noQuantizer, "SCALAR", "BINARY")},
		{settingSimilarity, value.String(vector.Cosine.String()), oneOf(vector.Cosine.String(), vector.Euclidean.String())},
	},
	FulltextIndex: {
		{settingAnalyzer, value.String("standard-no-stop-words"), analyzer},
		{"fulltext.eventually_consistent", value.Bool(false), yesOrNo},
		{settingPartitioned, value.Null, yesOrNo},
		{settingTerms, value.Null, yesOrNo},
	},
	PointIndex:  slices.Concat(extent("cartesian", 2), extent("cartesian-3d", 3), extent("wgs-84", 2), extent("wgs-84-3d", 3)),
	LookupIndex: nil,
}

// extent returns the settings for the corners of a coordinate system. They are kept for programs that read them back: a
// point index needs no bounds.
func extent(system string, dimensions int) []setting {
	corner := func(v value.Value) (value.Value, string) {
		other := func(item value.Value) bool { f, ok := item.Number(); return !ok || math.IsNaN(f) || math.IsInf(f, 0) }
		if v.Kind() != value.KindList || len(v.List()) != dimensions || slices.ContainsFunc(v.List(), other) {
			return v, fmt.Sprintf("a list of %d numbers", dimensions)
		}
		return v, ""
	}
	return []setting{{"spatial." + system + ".max", value.Null, corner}, {"spatial." + system + ".min", value.Null, corner}}
}

func whole(from, to int64) func(value.Value) (value.Value, string) {
	return func(v value.Value) (value.Value, string) {
		if v.Kind() != value.KindInt || v.Int() < from || v.Int() > to {
			return v, fmt.Sprintf("an integer from %d to %d", from, to)
		}
		return v, ""
	}
}

func between(from, to float64) func(value.Value) (value.Value, string) {
	return func(v value.Value) (value.Value, string) {
		if x, ok := v.Number(); ok && x >= from && x <= to {
			return value.Float(x), ""
		}
		return v, fmt.Sprintf("a number from %g to %g", from, to)
	}
}

func yesOrNo(v value.Value) (value.Value, string) {
	if v.Kind() != value.KindBool {
		return v, "true or false"
	}
	return v, ""
}

func oneOf(words ...string) func(value.Value) (value.Value, string) {
	return func(v value.Value) (value.Value, string) {
		if v.Kind() == value.KindString {
			for _, w := range words {
				if strings.EqualFold(w, v.Str()) {
					return value.String(w), ""
				}
			}
		}
		return v, "one of " + strings.Join(words, ", ")
	}
}

func analyzer(v value.Value) (value.Value, string) {
	const allowed = "an analyser that CALL db.index.fulltext.listAvailableAnalyzers() lists"
	switch {
	case v.Kind() != value.KindString:
		return v, allowed
	case !fulltext.HasAnalyzer(v.Str()):
		return v, fmt.Sprintf("%s, and not %.64q", allowed, v.Str())
	}
	return v, ""
}

// SettingError says that a setting of an index is unknown or has a wrong value.
type SettingError struct{ Name, Allowed string }

// Error implements error.
func (e *SettingError) Error() string {
	return fmt.Sprintf("the setting `%s` must be %s", e.Name, e.Allowed)
}

// settle checks the settings of an index and adds those that were left out, so that a later release
// with other standards keeps the index as it is.
func (d *IndexDefinition) settle() error {
	if d.Kind == RangeIndex && d.Settings.Len() == 0 {
		return nil
	}
	var keys []string
	var values []value.Value
	for _, s := range searchSettings[d.Kind] {
		v := settingOf(d.Settings, s.name)
		if v.IsNull() {
			v = s.standard
		} else {
			var allowed string
			v, allowed = s.check(v)
			if allowed != "" {
				return &SettingError{Name: s.name, Allowed: allowed}
			}
		}
		if !v.IsNull() {
			keys = append(keys, s.name)
			values = append(values, v)
		}
	}
	for i := range d.Settings.Len() {
		name, _ := d.Settings.At(i)
		if !slices.ContainsFunc(searchSettings[d.Kind], func(s setting) bool { return s.name == name }) {
			return &SettingError{Name: name, Allowed: "left out: an index of type " + d.Kind.String() + " has no such setting"}
		}
	}
	if d.Kind == RangeIndex && (len(keys) == 0 || len(d.Properties) != 1) { // null must not give an index that never deletes
		return &SettingError{Name: ExpirySetting, Allowed: "a duration, in an index on one property"}
	}
	if d.enables(settingPartitioned) && len(d.Properties) < 2 {
		return &SettingError{Name: settingPartitioned, Allowed: "left out of an index with one property"}
	}
	if at := slices.Index(keys, settingQuantizer); at >= 0 {
		quantized := value.Bool(values[at].Str() != noQuantizer)
		if given := settingOf(d.Settings, settingQuantized); !given.IsNull() && given.Bool() != quantized.Bool() {
			return &SettingError{Name: settingQuantized, Allowed: fmt.Sprintf("left out, or %t with the type %s", quantized.Bool(), values[at].Str())}
		}
		values[slices.Index(keys, settingQuantized)] = quantized
	}
	d.Settings = value.NewMap(keys, values)
	return nil
}

// noQuantizer is the type of quantization that switches it off.
const noQuantizer = "NONE"

// The version of a full-text index's analyser is stored after its settings. Users neither see nor give it.
const settingVersion = "fulltext.version"

// storedSettings returns the settings as operations and records hold them.
func (d *IndexDefinition) storedSettings() *value.Map {
	if d.analyzerVersion == 0 {
		return d.Settings
	}
	keys, values := firstSettings(d.Settings, d.Settings.Len())
	return value.NewMap(append(keys, settingVersion), append(values, value.Int(d.analyzerVersion)))
}

// loadSettings is the inverse of storedSettings.
func (d *IndexDefinition) loadSettings(stored *value.Map) {
	d.Settings = stored
	last := stored.Len() - 1
	if d.Kind != FulltextIndex || last < 0 {
		return
	}
	if name, v := stored.At(last); name == settingVersion && v.Kind() == value.KindInt && v.Int() > 0 {
		d.Settings = value.NewMap(firstSettings(stored, last))
		d.analyzerVersion = v.Int()
	}
}

func firstSettings(settings *value.Map, count int) (keys []string, values []value.Value) {
	for i := range count {
		name, v := settings.At(i)
		keys = append(keys, name)
		values = append(values, v)
	}
	return keys, values
}
