package main

import (
	"path"
	"slices"
)

// floor is the minimum share of statements, in percent, that tests must cover.
const floor = 95

// part is a row of the table: files of one folder.
type part struct {
	name   string
	folder string
	// files are the names of the files that count; none means all files in the folder.
	files []string
}

// counted holds the code of cluster mode: who a caller is, what it may do and how much, and what keeps tenants apart.
// Code in the same folders that serves every mode does not count.
var counted = []part{
	{name: "tenancy", folder: "tenancy"},
	{name: "tenancy/ledger", folder: "tenancy/ledger"},
	{name: "hivehub", folder: "hivehub"},
	{name: "hivehub/devhub", folder: "hivehub/devhub"},
	{name: "fsm: ledger", folder: "fsm", files: []string{
		"ledger.go", "usage.go", "hub.go", "hubchange.go", "hubusage.go"}},
	{name: "fsm: registry", folder: "fsm", files: []string{
		"registry.go", "admin.go", "database.go", "audit.go"}},
	{name: "fsm: request ids", folder: "fsm", files: []string{"idempotency.go", "watch.go"}},
	{name: "fsm: watches", folder: "fsm/internal/watch"},
	{name: "fsm: idempotency", folder: "fsm/internal/idempotency"},
	{name: "api", folder: "api"},
	{name: "api/admission", folder: "api/admission"},
	{name: "api/answer", folder: "api/answer"},
	{name: "api/audit", folder: "api/audit"},
	{name: "api/bookmark", folder: "api/bookmark"},
	{name: "api/control", folder: "api/control"},
	{name: "api/digest", folder: "api/digest"},
	{name: "api/forward", folder: "api/forward"},
	{name: "api/lane", folder: "api/lane"},
	{name: "api/leader", folder: "api/leader"},
	{name: "api/members", folder: "api/members"},
	{name: "api/meter", folder: "api/meter"},
	{name: "api/operation", folder: "api/operation"},
	{name: "api/query", folder: "api/query"},
	{name: "api/refusal", folder: "api/refusal"},
	{name: "api/running", folder: "api/running"},
	{name: "api/tx", folder: "api/tx"},
	{name: "api/wire", folder: "api/wire"},
	{name: "api/rest: authentication", folder: "api/rest", files: []string{
		"door.go", "route.go", "server.go", "limits.go", "audited.go", "keys.go", "hub.go"}},
	{name: "mcp: tool filter", folder: "mcp", files: []string{"gate.go", "tool.go"}},
}

// holds reports whether a file, relative to the repository's root, belongs to the part.
func (p part) holds(file string) bool {
	return path.Dir(file) == p.folder && (len(p.files) == 0 || slices.Contains(p.files, path.Base(file)))
}

// folders returns the folders of all parts without duplicates, as patterns for the go command.
func folders() (list []string) {
	for _, p := range counted {
		if pattern := "./" + p.folder; !slices.Contains(list, pattern) {
			list = append(list, pattern)
		}
	}
	return list
}
