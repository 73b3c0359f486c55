package server

import (
	"context"
	"errors"
	"sync"
	"time"
)

// drainTimeout is how long a stopping node waits for running requests.
const drainTimeout = 10 * time.Second

// cacheTimeout is how long it then writes the images from which its next start loads large databases.
const cacheTimeout = 5 * time.Second

// close closes all components from the top down. It may be called once, also on a node that is only partly open.
func (n *node) close() error {
	faults := []error{n.stopSelfManagement(), n.closeObservers()}
	n.closeDoors()
	if n.stopUpkeep != nil {
		n.stopUpkeep()
	}
	if n.service != nil {
		n.transferLeadership()
		n.service.Close()
	}
	if n.audit != nil {
		faults = append(faults, n.audit.Close())
	}
	if n.raft != nil {
		faults = append(faults, n.raft.Close())
	}
	if n.service != nil {
		ctx, cancel := context.WithTimeout(context.Background(), cacheTimeout)
		n.machine.Cache().SaveAll(ctx.Err)
		cancel()
	}
	if n.machine != nil {
		faults = append(faults, n.machine.Close())
	}
	if n.probe != nil {
		faults = append(faults, n.probe.Close())
	}
	if n.lock != nil {
		faults = append(faults, n.lock.Release())
	}
	return errors.Join(faults...)
}

// closeDoors stops accepting requests and waits for running ones, except for writes whose outcome cannot become known.
func (n *node) closeDoors() {
	ctx, cancel := context.WithTimeout(context.Background(), drainTimeout)
	var doors, others sync.WaitGroup
	if n.http != nil {
		others.Go(func() { n.service.LetGo(ctx) })
		doors.Go(func() {
			if err := n.http.Shutdown(ctx); err != nil {
				n.logger.Warn("running requests were interrupted", "error", err)
			}
		})
	}
	doors.Go(func() { n.closeBolt(ctx) })
	doors.Go(func() { n.closeRPC(ctx) })
	doors.Wait()
	cancel()
	others.Wait()
}

// transferTimeout is how long a stopping leader tries to transfer leadership.
const transferTimeout = time.Second

// transferLeadership avoids an election when the leader stops. If it fails, there will be an election.
func (n *node) transferLeadership() {
	if _, leading := n.raft.Leadership(); !leading {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), transferTimeout)
	defer cancel()
	if err := n.raft.TransferLeadership(ctx, ""); err != nil {
		n.logger.Debug("leadership was not transferred", "error", err)
	}
}
