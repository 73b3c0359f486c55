package bolt

import (
	"context"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// run is RUN: a statement of the open transaction, or one by itself.
func (s *session) run(f []value.Value) error {
	if f[0].Kind() != value.KindString || f[1].Kind() != value.KindMap {
		return broken(codeInvalid, "RUN needs a query string and a map of parameters")
	}
	options, err := s.lastOptions.of(f[2])
	if err != nil {
		return err
	}
	r := s.results.next()
	r.session = s
	r.inTx = s.tx != nil
	s.beginRequest()
	request := statement.Request{
		Query: f[0].Str(), Parameters: f[1].Map(), Format: s.version.format(s.utc), Patience: &r.patience,
		Route: "BOLT RUN", RequestID: s.id,
	}
	if r.inTx {
		r.database = s.tx.database
		request.Timeout = s.tx.left()
		request.Metadata = s.tx.metadata
		r.filter = s.tx.filter
	} else {
		r.database = s.named(options.database)
		request.Database = options.database
		request.ReadOnly = options.readOnly
		request.Timeout = options.timeout
		request.Metadata, r.filter = options.metadata, options.filter.over(s.filter)
		s.current.Parent = lifecycle.TraceParentFromMetadata(options.metadata)
	}
	request.TraceID = s.current.Parent.TraceID()
	s.watchdog.set(true)
	return s.execute(r, request, options.bookmarks)
}

// execute admits a statement and runs it.
func (s *session) execute(r *result, request statement.Request, bookmarks []string) (err error) {
	defer func() {
		if leftCell(err) {
			s.endRequest()
		} else {
			s.finish(r, err)
		}
	}()
	if err := s.renew(); err != nil {
		return err
	}
	leave, err := s.admit(&request)
	if err != nil {
		return err
	}
	defer leave()
	r.load = s.server.config.Service.Load(s.context, s.principal)
	r.load.SendsTo(s.conn)
	defer s.in.statement.Store(s.in.statement.Swap(r.load))
	if err := s.results.add(r); err != nil {
		return err
	}
	request.Principal = s.principal
	request.Load = r.load
	request.Charge = &r.charge
	request.OnPlan = s.current.OnPlan
	request.Target = &s.current.Database
	return s.during(func(ctx context.Context) error {
		summary, err := s.evaluate(s.current.Trace(ctx), r, request, bookmarks)
		s.current.Rows = int64(summary.Rows)
		return r.finish(summary, causeOf(ctx, err))
	})
}

// admit admits a statement, and starts its time. BEGIN has passed the rate for the first one of its transaction.
func (s *session) admit(request *statement.Request) (leave func(), err error) {
	if err := s.client.Reserve(0); err != nil {
		return nil, err
	}
	if leave, err = s.current.Enter(); err != nil {
		return nil, err
	}
	request.Since = s.current.Started
	if s.tx != nil && s.tx.prepaid {
		s.tx.prepaid = false
		s.current.Prepaid()
	} else if request.Since, err = s.passRate(s.tx.turn(), request.Timeout); err != nil {
		leave()
		return nil, err
	}
	request.ArrivedMs = request.Since.UnixMilli()
	if s.tx != nil {
		request.Timeout = s.tx.left()
	}
	return leave, nil
}

func (s *session) evaluate(ctx context.Context, r *result, request statement.Request, bookmarks []string) (statement.Summary, error) {
	service := s.server.config.Service
	if r.inTx {
		if s.tx.timedOut() {
			return statement.Summary{}, errTimedOut
		}
		return s.tx.held.Cypher(ctx, request, r)
	}
	newest, err := service.NewestBookmark(s.principal.Tenant(), bookmarks)
	if err != nil {
		return statement.Summary{}, err
	}
	request.Bookmark = newest
	if newest != "" {
		request.Consistency = statement.Strong // at least as new as any bookmark
	}
	return service.Cypher(ctx, request, r)
}

// causeOf returns why a statement ended, if the client ended it. An error that tells of committed batches stays.
func causeOf(ctx context.Context, err error) error {
	if refused, ok := refusedBy(err); ok && refused.More.Batches > 0 {
		return err
	}
	if err != nil && context.Cause(ctx) == errInterrupted && apierror.CodeOf(err) == apierror.QueryLimitExceeded {
		return errInterrupted
	}
	return err
}

// finish records a statement that was answered, at least in part.
func (s *session) finish(r *result, err error) {
	if err == nil {
		err = r.err
	}
	s.countTraffic()
	s.current.Err = recordedError(err)
	s.current.Finish()
	s.endRequest()
}

// named returns the name that a client sees for its database. Programs insist on neo4j for the default one.
func (s *session) named(database string) string {
	if database != "" {
		return database
	}
	if home := s.principal.Binding().Home(); home != tenancy.DefaultDatabase {
		return home
	}
	return tenancy.DatabaseAlias
}
