package memory

import (
	"slices"

	"github.com/hivellm/nexus/graph/value"
)

func listOf(texts []string) value.Value { return value.List(each(texts, value.String)) }

func each[A, B any](list []A, convert func(A) B) []B {
	out := make([]B, len(list))
	for i, item := range list {
		out[i] = convert(item)
	}
	return out
}

func all[T any](list []T, meets func(T) bool) bool {
	return !slices.ContainsFunc(list, func(item T) bool { return !meets(item) })
}

func first[T any](list []T, most int) []T { return list[:min(len(list), most)] }

func setFrom(list []string) map[string]bool {
	set := map[string]bool{}
	for _, item := range list {
		set[item] = true
	}
	return set
}

// union returns the items of two lists in their order, each once.
func union(a, b []string) []string {
	seen := map[string]bool{}
	return slices.DeleteFunc(slices.Concat(a, b), func(item string) (repeated bool) {
		repeated = seen[item]
		seen[item] = true
		return repeated
	})
}

func without(list []string, item string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(other string) bool { return other == item })
}
