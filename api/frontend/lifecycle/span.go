package lifecycle

import (
	"cmp"
	"context"
	"strings"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	"github.com/hivellm/nexus/graph/phase"
	"github.com/hivellm/nexus/tenancy"
)

// Trace returns the context in which the request's phases become children of its span. The first call begins that span, from the
// request's arrival, so Parent must be known by then. A request that has not begun has no span.
func (r *Request) Trace(ctx context.Context) context.Context {
	switch {
	case r.pipeline == nil || r.pipeline.tracer == nil:
	case r.span == nil:
		ctx, r.span = r.Parent.Start(ctx, r.pipeline.tracer, "request", r.Started)
	case r.span.IsRecording():
		ctx = trace.ContextWithSpan(ctx, r.span)
	}
	return ctx
}

func (r *Request) noteAdmission() {
	if r.pipeline.tracer != nil {
		r.admitted = time.Now()
	}
}

// EndSpan ends the span, if there is one. The attributes follow OpenTelemetry's conventions for databases. None has a query, a parameter
// or the text of an error, since those can hold a tenant's data.
func (r *Request) EndSpan() {
	if r.span == nil || !r.span.IsRecording() {
		return
	}
	if !r.admitted.IsZero() {
		phase.Note(r.Trace(context.Background()), phase.Admission, r.Started, r.admitted)
	}
	operation := cmp.Or(r.Operation, r.name())
	database := ""
	if operation == tenancy.PermissionByPlan.Name() { // its query has not been parsed
		operation = "cypher"
	}
	if tenancy.CheckDatabaseName(r.Database) == nil { // any other text of a client could spoil the export of its whole batch
		database = strings.Clone(r.Database)
	}
	r.span.SetName(strings.TrimSpace(operation + " " + database))
	r.span.SetAttributes(
		attribute.String("db.system.name", "nexus"), attribute.String("db.operation.name", operation),
		attribute.String("network.protocol.name", [...]string{HTTP: "http", Bolt: "bolt", RPC: "rpc"}[r.frontend]), attribute.String("nexus.request.id", r.ID),
	)
	if database != "" {
		r.span.SetAttributes(attribute.String("db.namespace", database))
	}
	if tenant := r.caller().Tenant(); !tenant.IsZero() {
		r.span.SetAttributes(attribute.String("nexus.tenant.id", tenant.String()))
	}
	if r.Rows >= 0 {
		r.span.SetAttributes(attribute.Int64("db.response.returned_rows", r.Rows))
	}
	if r.Err != nil {
		code := string(r.Err.Code)
		r.span.SetAttributes(attribute.String("db.response.status_code", code), attribute.String("error.type", code))
		r.span.SetStatus(codes.Error, "")
	}
	r.span.End()
}
