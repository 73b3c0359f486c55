package rest

import (
	"net/http"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/types"
)

// maxIdleMs keeps timeout_ms of POST /tx within a time.Duration. The service's maximum is far lower.
const maxIdleMs = 1 << 40

// beginTx is POST /tx.
func (s *Server) beginTx(c *call) error {
	var spec transaction.TxSpec
	err := c.optionalFields(func(o *body.Object) {
		spec.Database, spec.Bookmark = o.Name("database"), o.Text("bookmark")
		spec.Idle = time.Duration(o.Integer("timeout_ms", 1, maxIdleMs)) * time.Millisecond
		spec.Locks = o.Bool("locks")
		switch mode := o.Text("access_mode"); mode {
		case "", "write":
		case "read":
			spec.ReadOnly = true
		default:
			o.Refuse("access_mode", "must be \"read\" or \"write\"")
		}
	})
	if err == nil {
		spec.Database, err = c.databaseWith(spec.Database)
	}
	if err != nil {
		return err
	}
	lifecycleOf(c.echo).SetDatabase(spec.Database)
	begun, err := s.service.Transactions().Begin(c.context, c.principal, spec)
	if err != nil {
		return err
	}
	return c.answer(http.StatusCreated, types.Transaction{ID: begun.ID, ExpiresAt: timestamp(begun.ExpiresAtMs), Locks: begun.Locks})
}

// txStatement is POST /tx/{id}: it runs a statement and returns its rows as JSON or NDJSON.
func (s *Server) txStatement(c *call) error {
	input, uploads, err := c.queryBody(s.bodyLimit(c.echo))
	if err == nil {
		input.Database, err = c.databaseWith(input.Database)
	}
	if err != nil {
		return err
	}
	if input.MaxStalenessMs != 0 || input.DatabaseID != "" {
		return apierror.New(apierror.BadRequest, "A statement in a transaction does not support max_staleness_ms or database_id")
	}
	request := statement.Request{
		Principal:      c.principal,
		RequestID:      c.requestID,
		TraceID:        c.traceID,
		OnPlan:         lifecycleOf(c.echo).OnPlan,
		Target:         &lifecycleOf(c.echo).Database,
		Query:          input.Query,
		Parameters:     input.Parameters,
		Database:       input.Database,
		Consistency:    statement.Consistency(input.Consistency),
		Bookmark:       input.Bookmark,
		Timeout:        time.Duration(input.TimeoutMs) * time.Millisecond,
		ArrivedMs:      c.arrivedMs,
		Since:          c.since,
		Uploads:        uploads,
		Load:           c.load,
		Charge:         &c.charge,
		IdempotencyKey: c.idempotencyKey(),
	}
	run := func(sink statement.Sink) (statement.Summary, error) {
		return s.service.Transactions().Cypher(c.context, c.parameter("id"), request, sink)
	}
	if wantsNDJSON(c.request.Header.Values("Accept")) {
		return s.answerNDJSON(c, run)
	}
	return s.answerJSON(c, run)
}

// commitTx is POST /tx/{id}/commit.
func (s *Server) commitTx(c *call) error {
	done, err := s.service.Transactions().Commit(c.context, c.principal, c.parameter("id"), c.arrivedMs)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, types.Commit{Bookmark: done.Bookmark, Stats: types.QueryStats(done.Stats), Replayed: done.Replayed})
}

// rollbackTx is DELETE /tx/{id}.
func (s *Server) rollbackTx(c *call) error {
	if err := s.service.Transactions().Rollback(c.context, c.principal, c.parameter("id")); err != nil {
		return err
	}
	return c.done()
}
