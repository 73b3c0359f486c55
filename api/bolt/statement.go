package bolt

import (
	"cmp"
	"context"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/query"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// run is RUN: a statement of the open transaction, or one by itself.
func (s *session) run(f []value.Value) error {
	if f[0].Kind() != value.KindString || f[1].Kind() != value.KindMap {
		return broken(codeInvalid, "RUN needs a text and a map of parameters")
	}
	options, err := s.lastOptions.of(f[2])
	if err != nil {
		return err
	}
	r := s.results.next()
	r.session, r.started, r.inTx = s, time.Now(), s.tx != nil
	request := query.Request{
		Query: f[0].Str(), Parameters: f[1].Map(), Format: s.version.format(s.utc), Patience: &r.patience,
		Route: "BOLT RUN", ArrivedMs: r.started.UnixMilli(), Since: r.started,
	}
	if r.inTx {
		r.database, request.Timeout, request.Metadata = s.tx.database, s.tx.left(), s.tx.metadata
	} else {
		r.database, request.Database = named(options.database), options.database
		request.ReadOnly, request.Timeout = options.readOnly, options.timeout
		request.Metadata = options.metadata
		s.apply(options)
	}
	return s.execute(r, request, options.bookmarks)
}

// execute admits a statement as every door does, and runs it.
func (s *session) execute(r *result, request query.Request, bookmarks []string) (err error) {
	service := s.server.config.Service
	rows, in, out := int64(-1), s.in.received(), s.out.sent()
	defer func() { s.finish(r, rows, err, in, out) }()
	if err := s.renew(); err != nil {
		return err
	}
	leave, err := service.Admit(s.context, s.principal, tenancy.FunctionByPlan)
	if err != nil {
		return err
	}
	defer leave()
	r.load = s.newLoad()
	if err := s.results.add(r); err != nil {
		return err
	}
	request.Principal, request.Load, request.Charge = s.principal, r.load, &r.charge
	request.OnPlan = func(f tenancy.Function) { r.function = f.Name() }
	return s.during(func(ctx context.Context) error {
		summary, err := s.evaluate(ctx, r, request, bookmarks)
		rows = int64(summary.Rows)
		return r.finish(summary, s.causeOf(ctx, err))
	})
}

func (s *session) evaluate(ctx context.Context, r *result, request query.Request, bookmarks []string) (query.Summary, error) {
	service := s.server.config.Service
	if r.inTx {
		return s.tx.held.Cypher(ctx, request, r)
	}
	newest, err := service.NewestBookmark(s.principal.Tenant(), bookmarks)
	if err != nil {
		return query.Summary{}, err
	}
	request.Bookmark = newest
	if newest != "" {
		request.Consistency = query.Strong // at least as new as any bookmark
	}
	return service.Cypher(ctx, request, r)
}

// causeOf returns why a statement ended, if the client ended it.
func (s *session) causeOf(ctx context.Context, err error) error {
	if err != nil && context.Cause(ctx) == errInterrupted && refusal.CodeOf(err) == refusal.QueryLimitExceeded {
		return errInterrupted
	}
	return err
}

// finish records a statement that was answered, at least in part. rows is -1 if it did not run.
func (s *session) finish(r *result, rows int64, err error, in, out uint64) {
	service := s.server.config.Service
	if err == nil {
		err = r.err
	}
	record := audit.Record{
		Time: r.started, Duration: time.Since(r.started), RequestID: s.id, KeyID: s.principal.KeyID(),
		Function: cmp.Or(r.function, tenancy.FunctionByPlan.Name()), Rows: rows,
	}
	if !s.principal.Tenant().IsZero() {
		record.TenantID = s.principal.Tenant().String()
		service.Count(s.principal, admission.Traffic{BytesIn: s.in.received() - in, BytesOut: s.out.sent() - out})
	}
	record.Outcome, record.Code = outcomeOf(err)
	service.Record(record)
	s.server.observe(record)
}

func outcomeOf(err error) (audit.Outcome, string) {
	if err == nil {
		return audit.OK, ""
	}
	if err == errAuthExpired {
		return audit.Denied, string(refusal.InvalidToken)
	}
	if refused, ok := refusedBy(err); ok {
		return api.OutcomeOf(refused)
	}
	return audit.Failed, string(refusal.BadRequest)
}

// recordDenial records a refused login.
func (s *session) recordDenial(began time.Time, credential string, err error) {
	record := api.Denial(credential)
	record.Time, record.Duration, record.RequestID = began, time.Since(began), s.id
	record.Outcome, record.Code = outcomeOf(err)
	s.server.config.Service.Record(record)
}

// named returns the name that a client sees for its database. Programs insist on neo4j for the default one.
func named(database string) string {
	if database == "" {
		return "neo4j"
	}
	return database
}
