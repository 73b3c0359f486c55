package rpc

import (
	"encoding/json"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/sdk"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// maxResultBytes bounds a result. The protocol has one message for it, which both sides hold in memory.
const maxResultBytes = 256 << 20

// request returns a request that lacks only its query.
func (c *call) request() statement.Request {
	return statement.Request{
		Principal: c.lifecycle.Principal, Database: c.database, ArrivedMs: c.lifecycle.Started.UnixMilli(), Load: c.load, Charge: &c.charge,
		OnPlan: c.lifecycle.OnPlan, Target: &c.lifecycle.Database, RequestID: c.lifecycle.ID,
	}
}

func (c *call) cypher() error {
	request := c.request()
	request.Query = c.arguments[0].Str()
	request.Format = answer.RPC
	if parameters, given := c.given(1); given {
		request.Parameters = parameters.Map()
	}
	if err := sdk.AddFigures(c.context, c.service, &request); err != nil {
		return err
	}
	c.out.Map(4)
	c.out.Key("rows")
	mark := c.out.BeginList()
	rows := result{call: c}
	summary, err := c.service.Cypher(c.context, request, &rows)
	if err != nil {
		return err
	}
	if rows.lost != nil {
		return apierror.New(apierror.AnswerLost, "The write was applied, once, but its rows cannot be sent. %s", c.refusalOf(rows.lost).Detail)
	}
	c.lifecycle.Rows = int64(rows.count)
	c.out.EndList(mark, rows.count)
	c.out.Key("columns")
	c.out.Value(answer.ListOf(rows.columns, value.String))
	c.out.Key("stats")
	c.writeStats(&summary.Stats)
	c.out.Key("execution_time_ms")
	c.out.Value(value.Int(summary.Elapsed.Milliseconds())) // nothing may fail once a write is applied
	return nil
}

// writeStats writes the counters that are not zero.
func (c *call) writeStats(stats *cypher.Stats) {
	changed := fields{}
	for _, field := range api.StatFields {
		if n := field.Of(stats); n > 0 {
			changed[field.Name] = value.Int(int64(n))
		}
	}
	c.out.Value(changed.value())
}

// result appends rows to the response of a call.
type result struct {
	call    *call
	columns []string
	count   int
	lost    error // why rows are missing
}

// Columns implements query.Sink.
func (r *result) Columns(names []string) error {
	r.columns = names
	return nil
}

// Row implements query.Sink.
func (r *result) Row(encoded []byte) error { return r.EndRow(append(r.BeginRow(), encoded...)) }

// BeginRow implements query.DirectSink.
func (r *result) BeginRow() []byte {
	if r.lost != nil {
		return nil
	}
	return r.call.out.Bytes
}

// EndRow implements query.DirectSink. A write has been applied before its first row, so it must not fail here.
func (r *result) EndRow(buffer []byte) error {
	if r.lost == nil {
		r.lost = r.keep(buffer)
	}
	if r.call.lifecycle.Permission == tenancy.PermissionCypherWrite {
		return nil
	}
	return r.lost
}

func (r *result) keep(buffer []byte) error {
	if len(buffer) > maxResultBytes {
		return apierror.New(apierror.QueryLimitExceeded, "The result is larger than %d bytes: ask for less, or stream it over HTTP", maxResultBytes)
	}
	if err := r.call.reserve(cap(buffer)); err != nil {
		return err
	}
	r.call.out.Bytes = buffer
	r.count++
	return nil
}

func (c *call) createNode() error {
	node, err := value.FromJSONWith([]byte(c.arguments[0].Str()), c.decoded)
	c.load.Yield()
	if err != nil {
		return err
	}
	made, err := sdk.CreateNode(c.context, c.service, c.request(), node)
	if err != nil {
		return err
	}
	c.lifecycle.Err = made.Refused
	return c.answerAsJSON(made)
}

func (c *call) findNode() error {
	found, err := sdk.FindNode(c.context, c.service, c.request(), c.arguments[0].Str())
	if err != nil {
		return err
	}
	c.lifecycle.Err = found.Refused
	return c.answerAsJSON(found)
}

// answerAsJSON answers with the fields that a response has over HTTP.
func (c *call) answerAsJSON(response any) error {
	encoded, err := json.Marshal(response)
	if err != nil {
		return err
	}
	v, err := value.FromJSONWith(encoded, c.decoded)
	c.load.Yield()
	if err != nil {
		return err
	}
	return c.answer(v)
}
