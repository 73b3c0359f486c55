package gds

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

const (
	// maxName bounds the bytes of the name of a projection, or of a label, type or property in one.
	maxName = 1024
	// maxNames bounds the names in a list or map of options, and the labels, types and properties of a projection.
	maxNames = 1024
	// maxCount bounds options that count iterations, levels or results.
	maxCount = math.MaxInt32
)

func invalid(format string, args ...any) error {
	return &fn.Error{Type: fn.ArgumentError, Detail: fn.InvalidArgumentValue, Message: fmt.Sprintf(format, args...)}
}

// options reads a map of options, whose keys have no case. Its methods return the default after the first error, which check returns.
type options struct {
	of    string // whose options these are
	given *value.Map
	// used has each option that was asked for, with the value in effect.
	used map[string]value.Value
	err  error
}

// newOptions takes a map or null.
func newOptions(of string, given value.Value) *options {
	o := &options{of: of, used: map[string]value.Value{}}
	switch {
	case given.IsNull():
	case given.Kind() != value.KindMap:
		o.fail("%s needs a map, found %s", of, given.Kind())
	case given.Map().Len() > maxNames:
		o.fail("%s has too many options", of)
	default:
		o.given = given.Map()
	}
	return o
}

// projectionOptions is newOptions for a projection of real data.
func projectionOptions(of string, given value.Value) *options {
	o := newOptions(of, given)
	for _, key := range []string{"nodeCount", "relationshipCount"} {
		o.only(key, value.Int(-1), "only gds.graph.project.estimate takes the counts of a graph that does not exist")
	}
	return o
}

func (o *options) fail(format string, args ...any) { o.keep(invalid(format, args...)) }

func (o *options) keep(err error) {
	if o.err == nil {
		o.err = err
	}
}

// get returns an option, or otherwise if it is null.
func (o *options) get(key string, types fn.Types, otherwise value.Value) value.Value {
	v := otherwise
	for i := range o.given.Len() {
		name, found := o.given.At(i)
		switch n, whole := found.Whole(); {
		case !strings.EqualFold(name, key) || found.IsNull():
		case types.Has(found.Kind()):
			v = found
		case whole && types.Has(value.KindInt): // JavaScript sends every number as a float
			v = value.Int(n)
		default:
			o.fail("the option %s of %s must be %s, found %s", key, o.of, types, found.Kind())
		}
	}
	o.used[key] = v
	return v
}

// require fails unless an option that was read has a value.
func (o *options) require(key string) {
	if o.used[key].IsNull() {
		o.fail("%s needs the option %s", o.of, key)
	}
}

func (o *options) flag(key string) bool { return o.get(key, fn.Boolean, value.Bool(false)).Bool() }

// integer returns an option from least to most.
func (o *options) integer(key string, otherwise, least, most int64) int64 {
	n := o.get(key, fn.Integer, value.Int(otherwise)).Int()
	if n < least || n > most {
		o.fail("the option %s of %s must be from %d to %d, found %d", key, o.of, least, most, n)
		return otherwise
	}
	return n
}

func (o *options) count(key string, otherwise, least int) int {
	return int(o.integer(key, int64(otherwise), int64(least), maxCount))
}

// number returns a finite option from least to most.
func (o *options) number(key string, otherwise, least, most float64) float64 {
	f, _ := o.get(key, fn.Number, value.Float(otherwise)).Number()
	if !(f >= least && f <= most) || math.IsInf(f, 0) {
		o.fail("the option %s of %s must be a finite number from %v to %v, found %v", key, o.of, least, most, f)
		return otherwise
	}
	return f
}

// seed returns an option, or a random number.
func (o *options) seed(key string, c *fn.Context) int64 {
	if v := o.get(key, fn.Integer, value.Null); !v.IsNull() {
		return v.Int()
	}
	return int64(c.Random())
}

// name returns the name of a property, label or type; "" for none.
func (o *options) name(key string) string {
	v := o.get(key, fn.Text, value.Null)
	if v.IsNull() {
		return ""
	}
	name, err := nameOf("the option "+key, v)
	o.keep(err)
	return name
}

func (o *options) requiredName(key string) string {
	defer o.require(key)
	return o.name(key)
}

// names returns an option that is a name or a list of them.
func (o *options) names(key string, otherwise ...string) []string {
	names, err := namesOf("the option "+key, o.get(key, fn.Text|fn.List, texts(otherwise)))
	o.keep(err)
	return names
}

// choice returns the index of an option among words, in any case. The first word is the default.
func (o *options) choice(key string, words ...string) int {
	given := o.get(key, fn.Text, value.String(words[0])).Str()
	at := slices.IndexFunc(words, func(word string) bool { return strings.EqualFold(word, given) })
	if at < 0 {
		o.fail("the option %s of %s must be one of %s, found %.80q", key, o.of, strings.Join(words, ", "), given)
		return 0
	}
	o.used[key] = value.String(words[at])
	return at
}

// only accepts an option at its default, and refuses any other value.
func (o *options) only(key string, accepted value.Value, instead string) {
	if !value.Equivalent(o.get(key, fn.Any, accepted), accepted) {
		o.fail("%s does not support the option %q except at its default: %s", o.of, key, instead)
	}
}

// threads returns the most goroutines to use. The options that every procedure of GDS has are read with it.
func (o *options) threads(key string) int {
	o.only("sudo", value.Bool(false), "the memory limit of your plan always applies")
	o.only("username", value.String(""), "all keys of a database share its projections")
	o.name("jobId")
	o.get("logProgress", fn.Boolean, value.Bool(false))
	return o.count(key, 4, 1)
}

// writing reads the options of every procedure that writes to the database.
func (o *options) writing() {
	o.count("writeConcurrency", 1, 1) // at most so many; one writes
	o.only("writeToResultStore", value.Bool(false), "write to the database")
}

// check returns the first error, and refuses the options that nobody has asked for, unless they are null.
func (o *options) check() error {
	known := slices.Sorted(maps.Keys(o.used))
	for i := range o.given.Len() {
		if key, v := o.given.At(i); !v.IsNull() && !slices.ContainsFunc(known, func(k string) bool { return strings.EqualFold(k, key) }) {
			return invalid("%s does not support the option %.80q; it has %s", o.of, key, strings.Join(known, ", "))
		}
	}
	return o.err
}

// inEffect returns the options with their defaults.
func (o *options) inEffect() value.Value { return mapOf(o.used) }

// nameOf returns a copy of a name, which holds on to no larger text.
func nameOf(what string, v value.Value) (string, error) {
	if v.Kind() != value.KindString {
		return "", invalid("%s must be a name, found %s", what, v.Kind())
	}
	if len(v.Str()) > maxName || strings.TrimSpace(v.Str()) == "" {
		return "", invalid("%s must be a name of 1 to %d bytes", what, maxName)
	}
	return strings.Clone(v.Str()), nil
}

// namesOf returns the distinct names in a value that is null, a name or a list of them.
func namesOf(what string, v value.Value) (names []string, err error) {
	items := itemsOf(v)
	if len(items) > maxNames {
		return nil, invalid("%s has more than %d names", what, maxNames)
	}
	for _, item := range items {
		name, err := nameOf(what, item)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names, nil
}

// itemsOf returns the items of a list, none for null, and any other value as the only one.
func itemsOf(v value.Value) []value.Value {
	switch v.Kind() {
	case value.KindNull:
		return nil
	case value.KindList:
		return v.List()
	}
	return []value.Value{v}
}

func mapOf(entries map[string]value.Value) value.Value {
	keys := slices.Sorted(maps.Keys(entries))
	values := make([]value.Value, len(keys))
	for i, key := range keys {
		values[i] = entries[key]
	}
	return value.MapOf(value.SortedMap(keys, values))
}

func listOf[T any](items []T, convert func(T) value.Value) value.Value {
	list := make([]value.Value, len(items))
	for i, item := range items {
		list[i] = convert(item)
	}
	return value.List(list)
}

func texts(names []string) value.Value { return listOf(names, value.String) }

func integer[T int | uint64](n T) value.Value { return value.Int(int64(n)) }
