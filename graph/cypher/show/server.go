package show

import (
	"slices"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// served returns the rows that a server tells of; none without a server.
func served[S fn.Server, T any](rows func(S) []T) func(c *fn.Context) []T {
	return func(c *fn.Context) []T {
		if server, ok := c.Server.(S); ok {
			return rows(server)
		}
		return nil
	}
}

var databases = source[fn.Database]{
	rows:  served(fn.Server.Databases),
	names: func(d fn.Database) []string { return append([]string{d.Name}, d.Aliases...) },
	columns: []column[fn.Database]{
		{"name", true, func(d fn.Database) value.Value { return value.String(d.Name) }},
		{"type", true, func(d fn.Database) value.Value { return either(d.System, "system", "standard") }},
		{"aliases", true, func(d fn.Database) value.Value { return texts(d.Aliases...) }},
		{"access", true, func(d fn.Database) value.Value { return either(d.System, "read-only", "read-write") }},
		{"databaseID", false, func(d fn.Database) value.Value { return value.String(d.ID) }},
		{"serverID", false, nil},
		{"address", true, func(d fn.Database) value.Value { return textOrNull(d.Address) }},
		{"role", true, constant[fn.Database](value.String("primary"))},
		{"writer", true, func(d fn.Database) value.Value { return value.Bool(d.Writer) }},
		{"requestedStatus", true, constant[fn.Database](value.String("online"))},
		{"currentStatus", true, constant[fn.Database](value.String("online"))},
		{"statusMessage", true, constant[fn.Database](value.String(""))},
		{"default", true, func(d fn.Database) value.Value { return value.Bool(d.Default) }},
		{"home", true, func(d fn.Database) value.Value { return value.Bool(d.Default) }},
		{"currentPrimariesCount", false, nil},
		{"currentSecondariesCount", false, nil},
		{"currentPropertyShardReplicas", false, nil},
		{"requestedPrimariesCount", false, nil},
		{"requestedSecondariesCount", false, nil},
		{"requestedPropertyShardReplicas", false, nil},
		{"creationTime", false, func(d fn.Database) value.Value { return moment(d.Created) }},
		{"lastStartTime", false, nil},
		{"lastStopTime", false, nil},
		{"store", false, nil},
		{"lastCommittedTxn", false, nil},
		{"replicationLag", false, nil},
		{"shardTxnLag", false, nil},
		{"constituents", true, constant[fn.Database](value.List(nil))},
		{"graphShards", false, nil},
		{"propertyShards", false, nil},
		{"defaultLanguage", false, constant[fn.Database](value.String("CYPHER 5"))},
		{"options", false, databaseOptions},
	},
}

func either(first bool, a, b string) value.Value {
	if first {
		return value.String(a)
	}
	return value.String(b)
}

func isDefault(d fn.Database) bool { return d.Default }

// transactions lists queries: a query outside a transaction is one of its own.
var transactions = source[fn.RunningQuery]{
	rows:  served(fn.Server.Running),
	names: func(q fn.RunningQuery) []string { return []string{transactionID(q), q.ID} },
	columns: []column[fn.RunningQuery]{
		{"database", true, func(q fn.RunningQuery) value.Value { return value.String(q.Database) }},
		{"transactionId", true, func(q fn.RunningQuery) value.Value { return value.String(transactionID(q)) }},
		{"currentQueryId", true, func(q fn.RunningQuery) value.Value { return value.String(q.ID) }},
		{"outerTransactionId", false, constant[fn.RunningQuery](value.String(""))},
		{"connectionId", true, constant[fn.RunningQuery](value.String(""))},
		{"clientAddress", true, constant[fn.RunningQuery](value.String(""))},
		{"username", true, func(q fn.RunningQuery) value.Value { return value.String(q.User) }},
		{"metaData", false, func(q fn.RunningQuery) value.Value { return value.MapOf(q.Metadata) }},
		{"currentQuery", true, func(q fn.RunningQuery) value.Value { return value.String(q.Text) }},
		{"parameters", false, nil},
		{"planner", false, nil},
		{"runtime", false, nil},
		{"indexes", false, nil},
		{"startTime", true, started},
		{"currentQueryStartTime", false, started},
		{"protocol", false, nil},
		{"requestUri", false, nil},
		{"status", true, transactionStatus},
		{"currentQueryStatus", false, status},
		{"statusDetails", false, constant[fn.RunningQuery](value.String(""))},
		{"resourceInformation", false, awaitedLock},
		{"activeLockCount", false, lockCount},
		{"currentQueryActiveLockCount", false, nil},
		{"elapsedTime", true, elapsed},
		{"cpuTime", false, nil},
		{"waitTime", false, nil},
		{"idleTime", false, nil},
		{"currentQueryElapsedTime", false, elapsed},
		{"currentQueryCpuTime", false, nil},
		{"currentQueryWaitTime", false, nil},
		{"currentQueryIdleTime", false, nil},
		{"currentQueryAllocatedBytes", false, func(q fn.RunningQuery) value.Value { return value.Int(q.MemoryBytes) }},
		{"allocatedDirectBytes", false, nil},
		{"estimatedUsedHeapMemory", false, func(q fn.RunningQuery) value.Value { return value.Int(q.MemoryBytes) }},
		{"pageHits", false, nil},
		{"pageFaults", false, nil},
		{"currentQueryPageHits", false, nil},
		{"currentQueryPageFaults", false, nil},
		{"initializationStackTrace", false, constant[fn.RunningQuery](value.String(""))},
		{"currentQueryProgress", false, nil},
	},
}

// terminate ends queries, and has a row for each id.
func terminate(c *fn.Context, ids []string, yield func([]value.Value) error) (err error) {
	ids = slices.Compact(slices.Sorted(slices.Values(ids)))
	var ended []string
	if c.Server != nil {
		if ended, err = c.Server.Terminate(ids); err != nil {
			return err
		}
	}
	for _, id := range ids {
		user, message := "", "Transaction not found."
		if slices.Contains(ended, id) {
			user = c.Server.User()
			message = "Transaction terminated."
		}
		if err := yield([]value.Value{value.String(id), textOrNull(user), value.String(message)}); err != nil {
			return err
		}
	}
	return nil
}

func started(q fn.RunningQuery) value.Value {
	return value.String(q.Started.UTC().Format("2006-01-02T15:04:05.000Z07:00"))
}

func status(q fn.RunningQuery) value.Value {
	if q.Waiting {
		return value.String("Blocked")
	}
	return value.String("Running")
}

func elapsed(q fn.RunningQuery) value.Value {
	return value.DurationOf(value.Duration{Seconds: int64(q.Elapsed / time.Second), Nanos: int32(q.Elapsed % time.Second)})
}

var settings = source[fn.Setting]{
	rows:  served(fn.Server.Settings),
	names: func(s fn.Setting) []string { return []string{s.Name} },
	columns: []column[fn.Setting]{
		{"name", true, func(s fn.Setting) value.Value { return value.String(s.Name) }},
		{"value", true, func(s fn.Setting) value.Value { return value.String(s.Value) }},
		{"isDynamic", true, constant[fn.Setting](value.Bool(false))},
		{"defaultValue", true, nil},
		{"description", true, func(s fn.Setting) value.Value { return value.String(s.Description) }},
		{"startupValue", false, nil},
		{"isExplicitlySet", false, nil},
		{"validValues", false, nil},
		{"isDeprecated", false, constant[fn.Setting](value.Bool(false))},
	},
}

var users = source[string]{
	rows: served(func(s fn.Server) []string { return []string{s.User()} }),
	columns: []column[string]{
		{"user", true, value.String},
		{"roles", true, constant[string](value.List(nil))},
		{"passwordChangeRequired", true, constant[string](value.Bool(false))},
		{"suspended", true, constant[string](value.Bool(false))},
		{"home", true, nil},
	},
}

// moment returns a time in UTC.
func moment(t time.Time) value.Value {
	return value.DateTimeOf(value.DateTime{EpochSeconds: t.Unix(), Nano: int32(t.Nanosecond())})
}

func databaseOptions(d fn.Database) value.Value {
	if d.Capture == graph.CaptureOff {
		return value.MapOf(nil)
	}
	return value.MapOf(value.NewMap([]string{ast.CaptureOption}, []value.Value{value.String(d.Capture.String())}))
}
