package rest

import (
	"fmt"
	"strings"

	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/hivehub"
)

// parameterDescriptions returns openapi.API.Parameters.
func parameterDescriptions() map[string]string {
	described := map[string]string{
		"tenants/:id":       "The id of a tenant, such as t3.",
		"keys/:id":          "The `key_id` of a key.",
		"derived/:id":       "The `key_id` of a derived key.",
		"members/:id":       "The id of a member, from GET /cluster/members.",
		"queries/:id":       "The id of a running query, from GET /admin/queries.",
		"tx/:id":            "The id of an open transaction, from the response that began it.",
		"plans/:name":       "The name of a plan.",
		"cells/:name":       "The name of a cell.",
		"databases/:name":   "The name of one of the tenant's databases.",
		"db/:name":          "The name of one of the tenant's databases; `neo4j` for the default one.",
		"restores/:restore": "The id of a restore, from the response that prepared it.",

		headerIdempotencyKey:    "Any text that names this request. A repetition with the same text writes nothing twice.",
		"Access-Mode":           "WRITE or READ.",
		"Bookmarks":             "A list of bookmarks in JSON. The transaction sees at least the states that they mark.",
		"Max-Execution-Time":    "Milliseconds for the whole transaction.",
		hivehub.HeaderTimestamp: "When HiveHub sent the event. The signature covers it.",
		hivehub.HeaderNonce:     "A text that no other event has. The signature covers it.",

		"database_id": "The id that the database must have, as GET /databases lists it. Otherwise the answer is CONFLICT.",
		"database":    "The name of one of the tenant's databases; without it, the default one. If the body or the path names one too, both must agree.",
		"scope":       "Binds the connection to one scope of the memory.",
		"profile":     "Chooses the tools that are listed.",
		"external_id": "The `external_id` with which the node was created.",
		"cpu_seconds": fmt.Sprintf("Adds CPU, mutex and block profiles, which take so many seconds, from 1 to %d.", types.MaxCPUProfileSeconds),
		"wait_ms":     "How long to wait if nothing has changed yet, at most 300000.",
		"after":       "The `next` of the previous page.",
		"since":       "An RFC 3339 time, or the `next` of the previous page.",
		"tenant_id":   "Lists only the records of this tenant.",
		"tenant_name": "Lists only the records of the tenant with this name, and the administrative records of those that had it.",
		"action":      "Lists only the administrative records of this action, such as `suspendTenant`.",
		"more":        "`true` if steps with data follow. Nothing expires in the database until a step without it.",
		"on_error":    "What a bad line does: `stop` (the default) ends the import, and `skip` leaves the line out.",

		"listTenants name":          "Finds the one tenant with this name. It cannot be combined with `limit` or `after`.",
		"listTenants elsewhere":     "`true` adds the tenants that have left this cell, or are on their way to it.",
		"listTenants limit":         "The number of tenants on a page; without it, all are listed.",
		"rankTenants sort":          "The figure to sort by, such as `processor`, `requests`, `storage` or `share`. `id` lists each tenant exactly once.",
		"rankTenants limit":         "The number of tenants on a page: 100 by default, and at most 10 000.",
		"rankTenants search":        "Keeps the tenants whose name contains this, or whose id, plan or status it is, in any letter case.",
		"rankQueries limit":         "The most shapes to list.",
		"getTenantMetrics limit":    fmt.Sprintf("The number of tenants: %d by default, and at most %d.", health.DefaultBusiest, health.MaxBusiest),
		"listAuditRecords limit":    auditLimitDescription,
		"listAllAuditRecords limit": auditLimitDescription,
		"revokeKey force":           "`true` also revokes the last key that can create others.",
		"getTenant deleted":         "`true` also finds a deleted tenant, as long as its cell has the record.",
		"swapRestore exact_keep":    "`true` makes a leader of 0.23.0 take `keep_seconds` 60 as it is, also for one database with `ignore_limits`. Later releases always do.",
		"removeCell force":          "`true` removes a cell that still has tenants.",
		"leaveCells force":          "`true` detaches a cell that is still part of its service.",

		"ingest dry_run":            "`true` checks the files and the quotas, reports the mapping, and writes nothing.",
		"ingest step_size":          fmt.Sprintf("The number of records in one write, from 1 to %d.", step.MaxRecords),
		"checkImport nodes":         "The number of nodes that the import would add.",
		"checkImport relationships": "The number of relationships that the import would add.",
		"checkImport bytes":         "The least storage that the import would take.",
		"importStep number":         "The step's number within its import, from 0.",
		"exportDatabase format":     "`jsonl`, `csv`, `cypher` or `graphml`.",
		"exportDatabase only":       "Some of `schema,nodes,relationships`; by default all.",
	}
	for _, option := range source.Options {
		described["ingest "+strings.ReplaceAll(option.Name, "-", "_")] = option.Help + "."
	}
	return described
}

const auditLimitDescription = "The number of records on a page, from 1 to 1000; by default 100."
