package tenantcopy

import (
	"context"
	"errors"
	"net/http"
	"net/url"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/cmd/nexus/client"
)

// importTarget is a database of the target tenant, or of a restore that is prepared for it. parent is the path of either.
type importTarget struct {
	cluster          *client.Client
	parent, database string
}

func tenantTarget(cluster *client.Client, tenant, database string) importTarget {
	return importTarget{cluster, "/admin/tenants/" + url.PathEscape(tenant), database}
}

// Send implements restore.CopyTarget.
func (t importTarget) Send(ctx context.Context, piece []byte) (restore.CopyState, error) {
	has, err := t.send(ctx, piece)
	return restore.CopyState{Digest: has.Digest, Nodes: has.Nodes, Relationships: has.Relationships, Bytes: has.Bytes}, markUnknown(err)
}

func (t importTarget) send(ctx context.Context, piece []byte) (has types.Copy, err error) {
	var body any
	if piece != nil {
		body = client.Raw(piece)
	}
	err = t.cluster.Into(ctx, http.MethodPost, t.parent+"/import?database="+url.QueryEscape(t.database), body, &has)
	return has, err
}

// RestoresPath returns the path of a tenant's restores in the HTTP interface.
func RestoresPath(tenant string) string {
	return "/admin/tenants/" + url.PathEscape(tenant) + "/restores"
}

// UntilKnown repeats an idempotent call while its outcome is unknown.
func UntilKnown(ctx context.Context, call func() error) error {
	return restore.CopyRetry(ctx, func() error { return markUnknown(call()) })
}

// markUnknown wraps the error of a call that may have had its effect, or may have it when it is repeated.
func markUnknown(err error) error {
	var (
		interrupted *client.Interrupted
		unreachable *client.Unreachable
		problem     *client.Problem
	)
	switch {
	case errors.As(err, &interrupted), errors.As(err, &unreachable):
		return &restore.UnknownOutcome{Cause: err}
	case errors.As(err, &problem) && (problem.Code == apierror.UnknownOutcome || problem.Status == http.StatusServiceUnavailable):
		return &restore.UnknownOutcome{Cause: err}
	}
	return err
}
