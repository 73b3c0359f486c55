package bolt

import (
	"cmp"
	"context"
	"time"

	"github.com/hivellm/nexus/api"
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
		r.filter = s.tx.filter
	} else {
		r.database, request.Database = named(options.database), options.database
		request.ReadOnly, request.Timeout = options.readOnly, options.timeout
		request.Metadata, r.filter = options.metadata, options.filter.over(s.filter)
	}
	return s.execute(r, request, options.bookmarks)
}

// execute admits a statement as every door does, and runs it.
func (s *session) execute(r *result, request query.Request, bookmarks []string) (err error) {
	rows := int64(-1)
	defer func() { s.finish(r, rows, err) }()
	if err := s.renew(); err != nil {
		return err
	}
	leave, err := s.admit()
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

// admit admits a statement. BEGIN has passed the rate for the first one of its transaction.
func (s *session) admit() (leave func(), err error) {
	service := s.server.config.Service
	if err := s.client.Reserve(0); err != nil {
		return nil, err
	}
	if s.tx != nil && s.tx.prepaid {
		s.tx.prepaid = false
		return service.AdmitRated(s.principal, tenancy.FunctionByPlan)
	}
	return service.Admit(s.context, s.principal, tenancy.FunctionByPlan)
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

// causeOf returns why a statement ended, if the client ended it. An error that tells of committed batches stays.
func (s *session) causeOf(ctx context.Context, err error) error {
	if refused, ok := refusedBy(err); ok && refused.More.Batches > 0 {
		return err
	}
	if err != nil && context.Cause(ctx) == errInterrupted && refusal.CodeOf(err) == refusal.QueryLimitExceeded {
		return errInterrupted
	}
	return err
}

// finish records a statement that was answered, at least in part. rows is -1 if it did not run.
func (s *session) finish(r *result, rows int64, err error) {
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
	}
	s.countTraffic()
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
