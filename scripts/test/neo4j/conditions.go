package neo4j

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// outcome is a case in which Nexus differs, with the answers to its query.
type outcome struct {
	*Case
	how       Difference
	got, want Answer
}

// condition narrows an allowance.
type condition func(o outcome) bool

func is(how ...Difference) condition {
	return func(o outcome) bool { return slices.Contains(how, o.how) }
}

// says holds for a refusal whose message matches.
func says(pattern string) condition {
	matches := regexp.MustCompile(pattern).MatchString
	return func(o outcome) bool { return o.how == Refused && matches(o.got.Message) }
}

// neo4jSays holds for a write that Neo4j refuses with a message that matches.
func neo4jSays(pattern string) condition {
	matches := regexp.MustCompile(pattern).MatchString
	return func(o outcome) bool { return o.how == AcceptedWrite && matches(o.want.Message) }
}

// neo4jRefuses holds if Neo4j's error matches.
func neo4jRefuses(pattern string) condition {
	matches := regexp.MustCompile(pattern).MatchString
	return func(o outcome) bool { return matches(o.want.Message) }
}

// writes holds if what Nexus has changed matches.
func writes(pattern string) condition {
	matches := regexp.MustCompile(pattern).MatchString
	return func(o outcome) bool { return matches(fmt.Sprint(o.got.Changes)) }
}

func writesNothing(o outcome) bool { return o.got.Changes == nil }

// mentions holds if the query or its parameters match.
func mentions(pattern string) condition {
	matches := regexp.MustCompile(pattern).MatchString
	return func(o outcome) bool { return matches(o.Case.String()) }
}

// argument holds if the whole of an argument matches.
func argument(pattern string) condition {
	matches := whole(pattern).MatchString
	return func(o outcome) bool { return slices.ContainsFunc(o.Arguments, matches) }
}

// givenCase holds for a case that was not drawn: it has no arguments or parameters.
func givenCase(o outcome) bool { return o.Arguments == nil && o.Parameters == nil }

func returns(row Value) condition {
	return func(o outcome) bool { return slices.Equal(o.got.Rows, []Value{row}) }
}

func neo4jReturns(row Value) condition {
	return func(o outcome) bool { return slices.Equal(o.want.Rows, []Value{row}) }
}

func onlyPropertiesSet(o outcome) bool {
	got, want := maps.Clone(o.got.Counters), maps.Clone(o.want.Counters)
	delete(got, "properties_set")
	delete(want, "properties_set")
	return maps.Equal(got, want)
}

// decoded returns rows as JSON's lists, maps and scalars.
func decoded(rows ...Value) (list []any) {
	for _, row := range rows {
		var v any
		if err := json.Unmarshal([]byte(row), &v); err != nil {
			panic(err) // a Value is JSON
		}
		list = append(list, v)
	}
	return list
}

// inAnotherOrder holds if the rows differ only in the order of lists.
func inAnotherOrder(o outcome) bool {
	var sorted func(v any) any
	sorted = func(v any) any {
		switch v := v.(type) {
		case []any:
			for i := range v {
				v[i] = sorted(v[i])
			}
			slices.SortFunc(v, func(a, b any) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
		case map[string]any:
			for key := range v {
				v[key] = sorted(v[key])
			}
		}
		return v
	}
	return !slices.Equal(o.got.Rows, o.want.Rows) && reflect.DeepEqual(sorted(decoded(o.got.Rows...)), sorted(decoded(o.want.Rows...)))
}

// nearly holds if the rows differ only in numbers, and by less than a millionth.
func nearly(o outcome) bool {
	var near func(a, b any) bool
	near = func(a, b any) bool {
		switch a := a.(type) {
		case float64:
			b, ok := b.(float64)
			return ok && math.Abs(a-b) <= 1e-6*max(1e-6, math.Abs(a))
		case []any:
			b, ok := b.([]any)
			return ok && slices.EqualFunc(a, b, near)
		case map[string]any:
			b, ok := b.(map[string]any)
			return ok && maps.EqualFunc(a, b, near)
		}
		return a == b
	}
	return near(decoded(o.got.Rows...), decoded(o.want.Rows...))
}

// onlyForText holds if a list with a result for each of the parameter texts differs only for those that have a part.
func onlyForText(part string) condition {
	return func(o outcome) bool {
		results := func(a Answer) []any { return decoded(a.Rows...)[0].([]any)[0].([]any) }
		got, want := results(o.got), results(o.want)
		for i, text := range decoded(*o.Parameters)[0].(map[string]any)["texts"].([]any) {
			if !reflect.DeepEqual(got[i], want[i]) && !strings.Contains(text.(string), part) {
				return false
			}
		}
		return true
	}
}
