package api

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/tenancy"
)

// Backup writes a backup of the cluster or, unless tenant is "", of one tenant, with everything that was acknowledged before the
// call. Errors are *apierror.Error; after one, what was written is not a valid backup. A diverged copy is written only if namesCell
// says that the caller has asked for this cell, since it may lack acknowledged writes.
func (s *Service) Backup(ctx context.Context, p tenancy.Principal, tenant string, namesCell bool, out io.Writer) error {
	registry, err := s.gate.Registry(ctx, p, tenancy.PermissionBackup)
	if err != nil {
		return err
	}
	only, _ := tenancy.ParseID(tenant) // zero for the cluster
	if residence, _ := registry.Residence(only); tenant != "" && (residence.Phase != tenancy.PhaseDiverged || !namesCell) {
		account, err := admission.FindTenant(s.machine, tenant)
		if err != nil {
			return s.Explain(err)
		}
		only = account.ID
	}
	if registry.Incomplete(only) {
		return apierror.New(apierror.Conflict, "Tenant %s was lost, and its import is unfinished, so this cluster may have only a part of it", only)
	}
	now := func() time.Time { return time.UnixMilli(s.node.Clocks().NowMs) } // as the log's entries are stamped
	switch err := backup.Write(&backupStream{service: s, principal: p, out: out, throttle: exec.Background()}, s.machine, only, now); {
	case errors.Is(err, fsm.ErrBusy):
		return apierror.New(apierror.Overloaded, "backups: this node is already sending two backups")
	case err != nil:
		return s.Explain(err)
	}
	return nil
}

// busyFor is how long a node counts as busy after a sign of other work.
const busyFor = 200 * time.Millisecond

// backupStream slows a backup down while the node has other work, and ends it with its key.
type backupStream struct {
	service   *Service
	principal tenancy.Principal
	out       io.Writer
	throttle  exec.Throttle
	applied   uint64
	busyAt    time.Time
}

// Write implements io.Writer.
func (b *backupStream) Write(chunk []byte) (int, error) {
	s := b.service
	if err := s.gate.Recheck(s.machine.Registry(), b.principal.KeyID(), b.principal.AuthVersion(), tenancy.PermissionBackup); err != nil {
		return 0, err
	}
	if applied := s.machine.Applied(); applied != b.applied || s.Requests() > 1 {
		b.applied = applied
		b.busyAt = time.Now()
	}
	if time.Since(b.busyAt) < busyFor {
		b.throttle.Offer()
	}
	return b.out.Write(chunk)
}
