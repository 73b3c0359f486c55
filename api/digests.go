package api

import (
	"context"

	"github.com/hivellm/nexus/api/cluster/digest"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// ClusterDigest returns the digests of this node's databases, all at one applied index.
func (s *Service) ClusterDigest(_ context.Context, p tenancy.Principal) (applied uint64, list []fsm.DatabaseDigest, err error) {
	if err := s.Allow(p, tenancy.PermissionClusterRead); err != nil {
		return 0, nil, err
	}
	applied, list = s.machine.Digests()
	return applied, list, nil
}

// ClusterDifferences returns what this node found, as the leader, when it last compared digests (R18).
func (s *Service) ClusterDifferences(p tenancy.Principal) ([]digest.Difference, error) {
	if err := s.Allow(p, tenancy.PermissionClusterRead); err != nil {
		return nil, err
	}
	return s.digests.Differences(), nil
}
