package importer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/tenancy"
)

// A request is repeated for patience after it has first failed.
const (
	patience = 30 * time.Second
	pause    = 200 * time.Millisecond
)

// Remote is a database of a cluster.
type Remote struct {
	Client   *client.Client
	Database string
	// Key is the import's Idempotency-Key.
	Key string
	// InDoubt is set once a step was sent that may have been written without an answer.
	InDoubt bool
}

// Check asks whether the quotas have room, and returns the database's identity.
func (r *Remote) Check(ctx context.Context, growth tenancy.Usage) (string, error) {
	target, err := r.check(ctx, growth)
	return target.Identity, err
}

// Describe returns all that identifies the database.
func (r *Remote) Describe(ctx context.Context) (types.ImportTarget, error) {
	return r.check(ctx, tenancy.Usage{})
}

// HasMigrations reports whether the database has a record of migrations.
func (r *Remote) HasMigrations(ctx context.Context) (bool, error) {
	target, err := r.Describe(ctx)
	return target.Migrations, err
}

func (r *Remote) check(ctx context.Context, growth tenancy.Usage) (types.ImportTarget, error) {
	var answer types.ImportTarget
	path := client.Path("/ingest/check", url.Values{
		"database": {r.Database}, "nodes": {fmt.Sprint(growth.Nodes)}, "relationships": {fmt.Sprint(growth.Relationships)}, "bytes": {fmt.Sprint(growth.Bytes)},
	})
	err := r.post(ctx, path, nil, &answer, tooFast)
	return answer, err
}

// Query implements transfer.Target.
func (r *Remote) Query(ctx context.Context, text string) ([]byte, error) {
	var answer types.QueryResult
	if err := r.post(ctx, "/cypher", types.StatementRequest{Query: text, Database: r.Database}, &answer, tooFast); err != nil || len(answer.Rows) == 0 {
		return nil, err
	}
	return json.Marshal(answer.Rows[0])
}

// Write implements transfer.Target.
func (r *Remote) Write(ctx context.Context, s step.Step) (receipt step.Receipt, err error) {
	path := client.Path("/ingest/steps", url.Values{"database": {r.Database}, "number": {fmt.Sprint(s.Number)}})
	if s.More {
		path += "&more=true"
	}
	if s.Skip {
		path += "&on_error=skip"
	}
	body := client.Message{Body: s.Data, Header: http.Header{"Content-Type": {step.MediaType}, "Idempotency-Key": {r.Key}}}
	var problem *client.Problem
	err = r.post(ctx, path, body, &receipt, func(err error) bool {
		unknown := !errors.As(err, &problem) || problem.Code == apierror.UnknownOutcome || problem.Status >= http.StatusInternalServerError
		r.InDoubt = r.InDoubt || unknown
		return unknown || tooFast(err)
	})
	if !errors.As(err, &problem) {
		return receipt, err
	}
	refused := &apierror.Error{Code: problem.Code, Detail: problem.Detail, Hint: problem.Hint}
	if problem.Position != nil {
		refused.Position = &apierror.Position{Line: problem.Position.Line}
	}
	if refused.Code == apierror.IdempotencyMismatch {
		refused.Detail = "the files or options are not those with which this step was written, or the database was replaced since"
		refused.Hint = "undo the change; or remove what was written, and use --restart"
	}
	return receipt, refused
}

func tooFast(err error) bool {
	var problem *client.Problem
	return errors.As(err, &problem) && problem.Code == apierror.RateLimitExceeded
}

func (r *Remote) post(ctx context.Context, path string, in, out any, again func(error) bool) error {
	err := r.Client.Into(ctx, http.MethodPost, path, in, out)
	for until := time.Now().Add(patience); err != nil && again(err) && time.Now().Before(until); {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		err = r.Client.Into(ctx, http.MethodPost, path, in, out)
	}
	return err
}
