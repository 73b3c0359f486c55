package api

import (
	"cmp"
	"context"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// DatabaseLimit returns how many storage bytes each database may hold, as a strong read sees it. Errors are *apierror.Error.
func (s *Service) DatabaseLimit(ctx context.Context, p tenancy.Principal) (tenancy.Limit, error) {
	if _, err := s.gate.Registry(ctx, p, tenancy.PermissionClusterRead); err != nil {
		return tenancy.Limit{}, err
	}
	bytes := cmp.Or(s.machine.MaxDatabaseBytes(), fsm.DefaultMaxDatabaseBytes)
	if bytes == tenancy.MaxLimit {
		return tenancy.NoLimit(), nil
	}
	return tenancy.LimitOf(bytes), nil
}

// SetDatabaseLimit changes how many storage bytes each database may hold. A database above the limit keeps its data and
// stops growing. Errors are *apierror.Error.
func (s *Service) SetDatabaseLimit(ctx context.Context, p tenancy.Principal, limit tenancy.Limit) error {
	if _, err := s.gate.Registry(ctx, p, tenancy.PermissionClusterWrite); err != nil {
		return err
	}
	bytes, _ := limit.Number()
	if limit.None() {
		bytes = tenancy.MaxLimit
	}
	if bytes == 0 {
		return apierror.New(apierror.BadRequest, "max_database_bytes must be at least 1, or null for no limit")
	}
	_, err := s.operations.setDatabaseLimit.Do(ctx, p, bytes)
	return err
}

func (s *Service) setDatabaseLimit(ctx context.Context, _ tenancy.Principal, bytes uint64) (struct{}, uint64, error) {
	result, err := s.leader.Command(ctx, func(h command.Header) command.Command { return &command.SetDatabaseLimit{Header: h, MaxBytes: bytes} })
	return struct{}{}, result.Index, err
}
