package apoc

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
)

// sorted holds all functions by name; byName maps lower-case names to them.
var (
	sorted = allFunctions()
	byName = index(sorted)
)

// Lookup finds a function by name, in any case.
func Lookup(name string) (*fn.Function, bool) {
	f, ok := byName[strings.ToLower(name)]
	return f, ok
}

// Functions returns all functions, sorted by name. The caller may change the slice, but not the functions.
func Functions() []*fn.Function { return slices.Clone(sorted) }

func allFunctions() []*fn.Function {
	all := slices.Concat(listFunctions(), setFunctions(), entityFunctions(), typeFunctions(), utilityFunctions(), queryFunctions(),
		convertFunctions(), dateFunctions(), mapFunctions(), sortFunctions(),
		textFunctions(), letterFunctions(), distanceFunctions(), patternFunctions(), encodingFunctions(), schemaFunctions(), nodeFunctions(), pathFunctions(), aggregateFunctions(), numberFunctions(), everydayFunctions(),
		exactFunctions(), identifierFunctions(), scoreFunctions(), fingerprintFunctions(), compressionFunctions(), xmlFunctions(),
	)
	slices.SortFunc(all, func(a, b *fn.Function) int { return strings.Compare(a.Name, b.Name) })
	return all
}

func index(all []*fn.Function) map[string]*fn.Function {
	names := make(map[string]*fn.Function, len(all))
	for _, f := range all {
		names[strings.ToLower(f.Name)] = f
	}
	return names
}
