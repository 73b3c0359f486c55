package node

import (
	"context"
	"errors"
	"sync"
	"time"
)

// The stages of a stop, from its beginning.
const (
	// withdrawAfter is how long a stop may take before the node leaves the routing tables. Most are over by then.
	withdrawAfter = 100 * time.Millisecond
	// graceTimeout is how long running statements may continue. Then they are cancelled.
	graceTimeout = 7 * time.Second
	// outcomeTimeout is how long commits and other cells are waited for. Then their outcome is reported as unknown.
	outcomeTimeout = 9 * time.Second
	// drainTimeout is how long clients have to receive their answers. Then their connections are closed.
	drainTimeout = 10 * time.Second
)

// cacheTimeout is how long it then writes the images from which its next start loads large databases.
const cacheTimeout = 5 * time.Second

func (n *Node) close() error { return n.Stop(context.Background()) }

// spansTimeout bounds the export of the last spans.
const spansTimeout = 2 * time.Second

// Stop closes all components from the top down. It may be called once, also on a node that is only partly open. Once the
// context has ended, it skips what only saves time later: the transfer of leadership, and the images for the next start.
func (n *Node) Stop(ctx context.Context) error {
	faults := []error{n.stopSelfManagement(), n.closeObservers()}
	n.closeFrontends()
	if n.stopUpkeep != nil {
		n.stopUpkeep()
	}
	if n.service != nil {
		n.transferLeadership(ctx)
		n.service.Close()
	}
	if n.spans != nil {
		ctx, cancel := context.WithTimeout(ctx, spansTimeout)
		if err := n.spans.Shutdown(ctx); err != nil {
			n.logger.Warn("the last spans were not exported", "error", err)
		}
		cancel()
	}
	if n.audit != nil {
		faults = append(faults, n.audit.Close())
	}
	if n.raft != nil {
		faults = append(faults, n.raft.Close())
	}
	if n.service != nil {
		ctx, cancel := context.WithTimeout(ctx, cacheTimeout)
		n.machine.Cache().SaveAll(ctx.Err)
		cancel()
	}
	if n.eraser != nil && n.started.Load() {
		n.eraser.Close()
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

// closeFrontends stops accepting requests and waits for running ones, except for writes whose outcome cannot become known.
func (n *Node) closeFrontends() {
	ctx, cancel := context.WithTimeout(context.Background(), drainTimeout)
	var frontends, others sync.WaitGroup
	if n.service != nil {
		stages := n.service.Pipeline().Stopping()
		stages.Begin()
		frontends.Go(stages.Wait)
		others.Go(func() { runAfter(ctx, withdrawAfter, n.withdrawBolt) })
		others.Go(func() { runAfter(ctx, graceTimeout, n.endGrace) })
		others.Go(func() { runAfter(ctx, outcomeTimeout, stages.GiveUp) })
	}
	if n.http != nil {
		others.Go(func() { n.service.AbandonWritesWithoutLeader(ctx) })
		frontends.Go(func() {
			if err := n.http.Shutdown(ctx); err != nil {
				n.logger.Warn("running requests were interrupted", "error", err)
			}
		})
	}
	frontends.Go(func() { n.closeBolt(ctx) })
	frontends.Go(func() { n.closeRPC(ctx) })
	frontends.Wait()
	cancel()
	others.Wait()
	n.serving.Wait()
}

// withdrawBolt sends routing clients to other nodes while the stop takes its time. They would wait for a leader that has no port.
func (n *Node) withdrawBolt() {
	if err := n.raft.WithdrawBolt(); err != nil {
		n.logger.Debug("the other nodes were not told that Bolt is closed", "error", err)
	}
}

// endGrace ends what still runs or waits when the grace period is over, so that its clients can be answered.
func (n *Node) endGrace() {
	n.service.Pipeline().Stopping().EndGrace()
	n.service.Transactions().Disown()
}

// runAfter calls a function after a delay, unless the context ends first.
func runAfter(ctx context.Context, delay time.Duration, run func()) {
	select {
	case <-time.After(delay):
		run()
	case <-ctx.Done():
	}
}

// transferTimeout is how long a stopping leader tries to transfer leadership.
const transferTimeout = time.Second

// transferLeadership avoids an election when the leader stops. If it fails, there will be an election.
func (n *Node) transferLeadership(ctx context.Context) {
	if _, leading := n.raft.Leadership(); !leading || ctx.Err() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	if err := n.raft.TransferLeadership(ctx, ""); err != nil {
		n.logger.Debug("leadership was not transferred", "error", err)
	}
}
