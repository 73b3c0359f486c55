package activity

import (
	"context"
	"slices"

	"github.com/hivellm/nexus/tenancy"
)

// The peer methods that start and stop a node's collection of one database's statistics. They answer whether that was a change.
const (
	methodCollect = "api.shapes_collect"
	methodStop    = "api.shapes_stop"
)

func (s *Statistics) localSwitch(on bool) func(context.Context, statisticsRequest) (bool, error) {
	return func(ctx context.Context, request statisticsRequest) (bool, error) {
		p, err := s.authorize(ctx, request, tenancy.PermissionAuditRead)
		return err == nil && s.SetCollecting(p.Tenant(), request.Database, on), err
	}
}

// Switch starts or stops the collection of a database's statistics on all nodes but those in missing, and reports whether that
// changed any. Asking for a collection that is running needs no permission.
func (s *Statistics) Switch(ctx context.Context, p tenancy.Principal, database tenancy.DatabaseID, on bool) (changed bool, missing []string, err error) {
	if on && s.Collecting(p.Tenant(), database) && s.gate.Check(p, tenancy.PermissionAuditRead) != nil {
		return false, nil, nil
	}
	if err := s.gate.Allow(p, tenancy.PermissionAuditRead); err != nil {
		return false, nil, err
	}
	method := methodStop
	if on {
		method = methodCollect
	}
	answers, missing, err := gather(ctx, s.node, method, statisticsRequest{KeyID: p.KeyID(), AuthVersion: p.AuthVersion(), Database: database}, s.localSwitch(on))
	return slices.Contains(answers, true), missing, err
}
