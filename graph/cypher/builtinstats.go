package cypher

import (
	"strings"
	"time"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// queriesSection is the only section of db.stats that exists.
const queriesSection = "QUERIES"

// statisticsProcedures read, reset, stop and resume the statistics of the database's queries.
func statisticsProcedures() []*fn.Procedure {
	section := fn.Param{Name: "section", Types: fn.Text}
	config := fn.Param{Name: "config", Types: fn.Map}
	outcome := []string{"section", "success", "message"}
	return []*fn.Procedure{{
		Name: "db.stats.retrieve", Description: "the database's query shapes with their counts and costs, the costliest first", Server: true, Volatile: true,
		Params: []fn.Param{section, config}, Optional: 1, Columns: []string{"section", "data"}, Call: retrieveStatistics,
	}, {
		Name: "db.stats.clear", Description: "resets the statistics of the database's queries", Server: true, Volatile: true,
		Params: []fn.Param{section}, Columns: outcome, Call: clearStatistics,
	}, {
		Name: "db.stats.collect", Description: "resumes the collection of query statistics after `db.stats.stop`", Server: true, Volatile: true,
		Params: []fn.Param{section, config}, Optional: 1, Columns: outcome, Call: setCollecting(true, "Collection started.", "Collection is already ongoing."),
	}, {
		Name: "db.stats.stop", Description: "stops the collection of query statistics, and keeps those so far", Server: true, Volatile: true,
		Params: []fn.Param{section}, Columns: outcome, Call: setCollecting(false, "Collection stopped.", "Collector is idle, no collection ongoing."),
	}, oneRow("db.stats.status", "whether query statistics are being collected", []string{"section", "status", "data"}, func(c *fn.Context) []value.Value {
		status := "collecting"
		if server, ok := c.Server.(collector); ok && !server.Collecting() {
			status = "idle"
		}
		return []value.Value{value.String(queriesSection), value.String(status), value.MapOf(nil)}
	})}
}

// collector is a server that can stop counting the queries of a database. Its errors reach the client unchanged.
type collector interface {
	// Collecting reports whether this node counts them.
	Collecting() bool
	// SetCollecting starts or stops all nodes but those in missing, and reports whether that changed any.
	SetCollecting(on bool) (changed bool, missing []string, err error)
}

// setCollecting returns the body of a procedure that starts or stops the collection, with its two messages.
func setCollecting(on bool, done, needless string) func(*fn.Context, []value.Value, func([]value.Value) error) error {
	return func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
		if err := checkStatisticsCall(args, ""); err != nil {
			return err
		}
		server, counts := c.Server.(collector)
		if !counts {
			return yield(statisticsOutcome(true, needless))
		}
		changed, missing, err := server.SetCollecting(on)
		switch {
		case err != nil:
			return err
		case len(missing) > 0 && (changed || !on): // a node collects unless it was stopped
			return yield(statisticsOutcome(false, "These nodes did not answer, and stay as they are: "+strings.Join(missing, ", ")))
		case changed:
			return yield(statisticsOutcome(true, done))
		}
		return yield(statisticsOutcome(true, needless))
	}
}

// checkStatisticsCall refuses other sections, and all options but one.
func checkStatisticsCall(args []value.Value, option string) error {
	if args[0].IsNull() || !strings.EqualFold(args[0].Str(), queriesSection) {
		return invalid("db.stats has only the section 'QUERIES': CALL apoc.meta.stats() has the counts of the graph")
	}
	if len(args) == 1 || args[1].IsNull() {
		return nil
	}
	for i := range args[1].Map().Len() {
		if name, _ := args[1].Map().At(i); name != option || name == "" {
			return invalid("the option %.80q of db.stats is not supported: the figures cover the last one to two hours", name)
		}
	}
	return nil
}

func statisticsOutcome(success bool, message string) []value.Value {
	return []value.Value{value.String(queriesSection), value.Bool(success), value.String(message)}
}

func retrieveStatistics(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	server, counts := c.Server.(fn.QueryStatistics)
	if err := checkStatisticsCall(args, "maxInvocations"); err != nil || !counts { // no invocation is listed, so any maximum holds
		return err
	}
	shapes, err := server.QueryShapes()
	for i := 0; i < len(shapes) && err == nil; i++ {
		err = yield([]value.Value{value.String(queriesSection), shapeData(&shapes[i])})
	}
	return err
}

func shapeData(s *fn.QueryShape) value.Value {
	timing := func(t fn.Timing) value.Value {
		return value.MapOf(value.NewMap([]string{"avg", "max", "min"},
			[]value.Value{value.Int((t.Total / time.Duration(max(s.Count, 1))).Microseconds()), value.Int(t.Max.Microseconds()), value.Int(t.Min.Microseconds())}))
	}
	var data value.MapBuilder
	data.Set("query", value.String(s.Text))
	data.Set("invocations", value.List(nil))
	data.Set("invocationSummary", value.MapOf(value.NewMap([]string{"compileTimeInUs", "executionTimeInUs", "invocationCount"},
		[]value.Value{timing(s.Compile), timing(s.Execution), value.Int(int64(s.Count))})))
	data.Set("shape", value.String(s.ID))
	data.Set("processorTimeInUs", value.Int(s.Processor.Microseconds()))
	data.Set("rows", value.Int(int64(s.Rows)))
	data.Set("failures", value.Int(int64(s.Failures)))
	data.Set("maxMemoryBytes", value.Int(int64(s.MaxMemoryBytes)))
	var index value.Value
	if s.MissingIndex != "" {
		index = value.String(s.MissingIndex)
	}
	data.Set("missingIndex", index)
	return value.MapOf(data.Map())
}

func clearStatistics(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	server, counts := c.Server.(fn.QueryStatistics)
	if err := checkStatisticsCall(args, ""); err != nil || !counts {
		return err
	}
	missing, err := server.ClearQueryShapes()
	if err != nil {
		return err
	} else if len(missing) > 0 {
		return yield(statisticsOutcome(false, "These nodes did not answer, and keep their data: "+strings.Join(missing, ", ")))
	}
	return yield(statisticsOutcome(true, "Data cleared."))
}
