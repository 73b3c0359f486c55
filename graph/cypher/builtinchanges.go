package cypher

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// SetCaptureProcedure sets the mode of a database's change capture, for ALTER DATABASE and for the import of an export.
const SetCaptureProcedure = "db.cdc.setMode"

// changeHost is a server that has the events of the query's database. They are not in a version, which says only where they end.
type changeHost interface {
	// CheckCaptureChange returns an error unless the query's user may set the mode.
	CheckCaptureChange() error
	// ChangeCursor returns the cursor of the version, or the one before the oldest event.
	ChangeCursor(c *fn.Context, earliest bool) (string, error)
	// Changes yields a row of db.cdc.query for each selected event after a cursor.
	Changes(c *fn.Context, from string, selectors []value.Value, yield func([]value.Value) error) error
}

func changeHostOf(c *fn.Context) (changeHost, error) {
	host, ok := c.Server.(changeHost)
	if !ok {
		return nil, invalid("this server does not capture changes")
	}
	return host, nil
}

// changeProcedures are Neo4j's change data capture.
func changeProcedures() []*fn.Procedure {
	return []*fn.Procedure{
		cursorProcedure("db.cdc.earliest", "the cursor before the oldest change that is kept", true),
		cursorProcedure("db.cdc.current", "the cursor after the last change that the query sees", false),
		{
			Name: "db.cdc.query", Description: "the changes after a cursor that match any of the selectors, in the order of their commits", Volatile: true,
			Params: []fn.Param{{Name: "from", Types: fn.Text}, {Name: "selectors", Types: fn.List}}, Optional: 2,
			Columns: []string{"id", "txId", "seq", "metadata", "event"}, Call: queryChanges,
		},
		{
			Name: SetCaptureProcedure, Description: "no rows; `ALTER DATABASE … SET OPTION txLogEnrichment` for the database of the query. With `ifOff`, one that captures keeps its mode",
			Writes: true, Defines: true, Unbilled: true, Params: []fn.Param{{Name: "mode", Types: fn.Text}, {Name: "ifOff", Types: fn.Boolean}}, Optional: 1, Call: setCaptureMode,
		},
	}
}

func cursorProcedure(name, description string, earliest bool) *fn.Procedure {
	return &fn.Procedure{
		Name: name, Description: description, Volatile: true, Columns: []string{"id"},
		Call: func(c *fn.Context, _ []value.Value, yield func([]value.Value) error) error {
			host, err := changeHostOf(c)
			if err != nil {
				return err
			}
			cursor, err := host.ChangeCursor(c, earliest)
			if err != nil {
				return err
			}
			return yield([]value.Value{value.String(cursor)})
		},
	}
}

func queryChanges(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	host, err := changeHostOf(c)
	if err != nil {
		return err
	}
	var from string
	var selectors []value.Value
	if !args[0].IsNull() {
		from = args[0].Str()
	}
	if !args[1].IsNull() {
		selectors = fn.AsList(args[1]).List()
	}
	return host.Changes(c, from, selectors, yield)
}

func setCaptureMode(c *fn.Context, args []value.Value, _ func([]value.Value) error) error {
	host, err := changeHostOf(c)
	if err != nil {
		return err
	}
	var mode graph.CaptureMode
	var known bool
	if !args[0].IsNull() {
		mode, known = graph.ParseCaptureMode(args[0].Str())
	}
	if !known {
		return invalid("the mode must be 'OFF', 'DIFF' or 'FULL'")
	}
	d := c.Schema.(draftHolder).Draft()
	if ifOff := !args[1].IsNull() && args[1].Bool(); ifOff && graph.StateOf(d.View()).Get(graph.CaptureRecord) != "" {
		return nil
	}
	if err := host.CheckCaptureChange(); err != nil {
		return err
	}
	return graph.SetCaptureMode(d, mode)
}
