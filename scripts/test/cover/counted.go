package main

import (
	"slices"
	"strings"
)

// floor is the minimum share of statements, in percent, that tests must cover.
const floor = 95

// counted holds the subtrees with the code of cluster mode: who a caller is, what it may do and how much, and what keeps
// tenants apart. Every file below them counts unless it is excluded, so code that is added or moved there is measured.
var counted = []string{"api", "fsm", "hivehub", "mcp", "tenancy"}

// excluded holds the subtrees that decide nothing about callers and tenants.
var excluded = []string{
	"api/apitest", "api/apitest", // test helpers
	"api/client", "api/types", // the client library
	"api/codec/packstream", "api/codec/tagged", "api/transfer", "api/rest/openapi", // data formats
	"mcp/advice", "mcp/embedding", "mcp/memory", // what tools do within one database
}

// callers holds the subtrees whose tests count although their own code does not: the simulations of cells and of HiveHub, and the
// commands, with their scripts of `.ci/long system`.
var callers = []string{"scripts/test/simulation", "scripts/test/virtual", "cmd"}

// counts reports whether a file, relative to the repository's root, is measured.
func counts(file string) bool {
	holds := func(subtree string) bool { return within(file, subtree) }
	return slices.ContainsFunc(counted, holds) && !slices.ContainsFunc(excluded, holds)
}

func within(path, subtree string) bool { return strings.HasPrefix(path+"/", subtree+"/") }

// patterns returns subtrees as patterns for the go command.
func patterns(subtrees []string) (list []string) {
	for _, subtree := range subtrees {
		list = append(list, "./"+subtree+"/...")
	}
	return list
}
