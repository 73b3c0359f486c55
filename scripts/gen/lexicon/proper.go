package main

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/fulltext"
	"github.com/hivellm/nexus/mcp/memory/lexicon"
)

// writeProper prints the stems of the lexicon that the lists of words have only with a capital letter.
func writeProper(paths []string) error {
	words, err := readWords(paths)
	if err != nil {
		return err
	}
	proper := map[string]bool{}
	for _, lower := range []bool{false, true} {
		for _, word := range words {
			switch stem := fulltext.Stem(fulltext.Fold(word)); {
			case lower != (word == strings.ToLower(word)):
			case lower:
				delete(proper, stem)
			case lexicon.Has(stem):
				proper[stem] = true
			}
		}
	}
	_, err = fmt.Println(strings.Join(slices.Sorted(maps.Keys(proper)), "\n"))
	return err
}

func readWords(paths []string) (words []string, err error) {
	for _, path := range paths {
		list, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		words = append(words, strings.Fields(string(list))...)
	}
	return words, nil
}
