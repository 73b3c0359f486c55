package apoc

import (
	"cmp"
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// jsonStep is a step of a JSONPath: a key, an index, or with all every item or entry. With deep it is taken at every level.
type jsonStep struct {
	key                string
	index              int
	indexed, all, deep bool
	// keys and indexes are those of ['a','b'] and [0,2]. slice has the bounds of [0:2].
	keys    []string
	indexes []int
	slice   *[2]int
}

// jsonSearch follows a path through a value.
type jsonSearch struct {
	context *fn.Context
	found   items
	// leafToNull makes a missing last key null. asPaths collects where values are, instead of the values.
	leafToNull, asPaths bool
}

// followJSON returns what a path finds: one value, or a list if the path has * or "..". Without options, nothing is an error.
func followJSON(c *fn.Context, v value.Value, path string, options value.Value) (value.Value, error) {
	steps, err := parseJSONPath(path)
	if err != nil {
		return value.Null, err
	}
	s := jsonSearch{context: c, found: items{context: c}, leafToNull: options.IsNull()}
	quiet := options.IsNull()
	several := false
	for _, option := range when(options.IsNull(), empty, options).List() {
		switch name, _ := only(fn.Text)(c, []value.Value{option}); textOrEmpty(name) {
		case "DEFAULT_PATH_LEAF_TO_NULL":
			s.leafToNull = true
		case "AS_PATH_LIST":
			s.asPaths = true
		case "ALWAYS_RETURN_LIST":
			several = true
		case "SUPPRESS_EXCEPTIONS":
			quiet = true
		default:
			return value.Null, invalid("Invalid pathOptions. The allowed values are: [DEFAULT_PATH_LEAF_TO_NULL, ALWAYS_RETURN_LIST, AS_PATH_LIST, SUPPRESS_EXCEPTIONS, " +
				"REQUIRE_PROPERTIES], of which the last is not supported")
		}
	}
	definite := true
	for i, step := range steps {
		definite = definite && (step.keys == nil || i == len(steps)-1)
		definite = definite && !step.all && !step.deep && step.indexes == nil && step.slice == nil
	}
	switch err := s.follow(v, steps, "$"); {
	case err != nil:
		return value.Null, err
	case definite && len(s.found.list) == 0 && !quiet:
		return value.Null, invalid("the path %q finds nothing", path)
	case definite && !several && !s.asPaths:
		return itemAt(s.found.list, 0), nil
	}
	return s.found.value(), nil
}

// parseJSONPath reads a path such as $.a['b'][0][*]..c
func parseJSONPath(path string) (steps []jsonStep, err error) {
	bad := invalid("the path %q is not supported: it can have keys, indexes, slices, * and .., as in $.a[0]..b", path)
	for rest := strings.TrimPrefix(strings.TrimSpace(path), "$"); rest != ""; {
		var s jsonStep
		if rest, s.deep = strings.CutPrefix(rest, ".."); !s.deep {
			rest = strings.TrimPrefix(rest, ".")
		}
		ok := false
		switch {
		case strings.HasPrefix(rest, "['") || strings.HasPrefix(rest, `["`):
			quote := rest[1:2]
			s.key, rest, ok = strings.Cut(rest[2:], quote+"]")
			if keys := keySeparator.Split(s.key, maxSelected+1); len(keys) > 1 {
				s.keys = keys
				ok = ok && len(keys) <= maxSelected
			}
		case strings.HasPrefix(rest, "["):
			s.key, rest, ok = strings.Cut(rest[1:], "]")
			s.all = s.key == "*"
			if !s.all {
				ok = ok && s.readIndexes()
			}
		default:
			end := strings.IndexAny(rest, ".[")
			end = when(end < 0, len(rest), end)
			s.key, rest, s.all = rest[:end], rest[end:], rest[:end] == "*"
			ok = s.all || s.key != "" && !strings.ContainsAny(s.key, "*?@()")
		}
		if !ok {
			return nil, bad
		}
		steps = append(steps, s)
		if len(steps) > value.MaxDepth {
			return nil, invalid("a path can have at most %d steps", value.MaxDepth)
		}
	}
	return steps, nil
}

var keySeparator = regexp.MustCompile(`['"] *, *['"]`)

// maxSelected is how many keys or indexes a step can have.
const maxSelected = 100

// readIndexes reads the step's key as an index, several, or a slice.
func (s *jsonStep) readIndexes() bool {
	valid := true
	number := func(text string) int {
		n, err := strconv.Atoi(strings.TrimSpace(text[:min(len(text), maxDigits+2)]))
		valid = valid && err == nil
		return n
	}
	if from, to, sliced := strings.Cut(s.key, ":"); sliced {
		s.slice = &[2]int{number(cmp.Or(from, "0")), number(cmp.Or(to, strconv.Itoa(math.MaxInt32)))}
	} else if parts := strings.SplitN(s.key, ",", maxSelected); len(parts) > 1 {
		for _, part := range parts {
			s.indexes = append(s.indexes, number(part))
		}
	} else {
		s.index = number(s.key)
	}
	s.indexed = true
	return valid
}

// enterItems goes on at the items of a list that a step selects. A negative index counts from the end.
func (s *jsonSearch) enterItems(list []value.Value, steps []jsonStep, at string) (err error) {
	place := func(i int) int { return when(i < 0, i+len(list), i) }
	if bounds := steps[0].slice; bounds != nil {
		for i := max(place(bounds[0]), 0); i < min(place(bounds[1]), len(list)) && err == nil; i++ {
			err = s.enter(list[i], steps[1:], at, "", i)
		}
		return err
	}
	for _, index := range when(steps[0].indexes == nil, []int{steps[0].index}, steps[0].indexes) {
		if i := place(index); i >= 0 && i < len(list) && err == nil {
			err = s.enter(list[i], steps[1:], at, "", i)
		}
	}
	return err
}

// enterKeys goes on at the entries that a step selects. As the last step, several keys give one map.
func (s *jsonSearch) enterKeys(m *value.Map, steps []jsonStep, at string) (err error) {
	selected := entries{context: s.context}
	joins := steps[0].keys != nil && len(steps) == 1 && !s.asPaths
	for _, key := range when(steps[0].keys == nil, []string{steps[0].key}, steps[0].keys) {
		switch child, ok := m.Lookup(key); {
		case err != nil || !ok && !(s.leafToNull && len(steps) == 1):
		case joins:
			err = selected.set(key, child)
		default:
			err = s.enter(child, steps[1:], at, key, -1)
		}
	}
	if joins && err == nil {
		err = s.found.add(selected.value())
	}
	return err
}

func (s *jsonSearch) follow(v value.Value, steps []jsonStep, at string) (err error) {
	if len(steps) == 0 {
		return s.found.add(when(s.asPaths, value.String(at), v))
	}
	switch step := steps[0]; {
	case step.all:
		err = s.eachChild(v, steps[1:], at)
	case step.indexed && v.Kind() == value.KindList:
		err = s.enterItems(v.List(), steps, at)
	case !step.indexed && v.Kind() == value.KindMap:
		err = s.enterKeys(v.Map(), steps, at)
	}
	if err != nil || !steps[0].deep {
		return err
	}
	return s.eachChild(v, steps, at)
}

func (s *jsonSearch) eachChild(v value.Value, steps []jsonStep, at string) (err error) {
	for i := 0; v.Kind() == value.KindList && i < len(v.List()) && err == nil; i++ {
		err = s.enter(v.List()[i], steps, at, "", i)
	}
	for i := 0; v.Kind() == value.KindMap && i < v.Map().Len() && err == nil; i++ {
		key, child := v.Map().At(i)
		err = s.enter(child, steps, at, key, -1)
	}
	return err
}

// enter goes on at the child with an index, or else a key.
func (s *jsonSearch) enter(child value.Value, steps []jsonStep, at, key string, index int) error {
	if !s.asPaths {
		return cmp.Or(s.context.Charge(0), s.follow(child, steps, at))
	}
	if err := s.context.Charge(len(at) + 2*len(key) + textBytes); err != nil {
		return err
	}
	return s.follow(child, steps, at+when(index < 0, "['"+key+"']", "["+strconv.Itoa(index)+"]"))
}
