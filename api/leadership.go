package api

import (
	"context"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/raft"
)

// markTimeout bounds the wait until a mark is in the log.
const markTimeout = 10 * time.Second

// buildIndexes builds the indexes that this node lacks, whenever there are any, until the context ends (R19).
func (s *Service) buildIndexes(ctx context.Context) {
	s.machine.Indexer().BillTo(s.running.Bill)
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.machine.Indexer().IndexWork():
		}
		background := exec.Background()
		awaited := exec.Throttle{}
		err := s.machine.Indexer().BuildIndexes(func(hurried bool) error {
			if hurried {
				awaited.Offer()
			} else {
				background.Offer()
			}
			return ctx.Err()
		})
		if err != nil && ctx.Err() == nil {
			s.logger.Error("building indexes failed", "error", err)
		}
	}
}

// foldLayers merges the layers that large writes leave into their databases, until the context ends.
func (s *Service) foldLayers(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.machine.LayerMerger().Work():
		}
		background := exec.Background()
		err := s.machine.LayerMerger().Merge(func(bool) error {
			background.Offer()
			return ctx.Err()
		})
		if err != nil && ctx.Err() == nil {
			s.logger.Error("merging the layers of large writes failed", "error", err)
		}
	}
}

// maintainCache keeps the images of large databases current, until the context ends.
func (s *Service) maintainCache(ctx context.Context) {
	for cache := s.machine.Cache(); ; {
		var again <-chan time.Time
		background := exec.Background()
		if cache.Step(time.Now(), func() error { background.Offer(); return ctx.Err() }) {
			again = time.After(time.Second)
		}
		select {
		case <-ctx.Done():
			return
		case <-cache.Work():
		case <-again:
		}
	}
}

// followLeadership opens the write queues when this node's machine has applied the TermStart of a term that it leads, and closes
// them when the term ends (R1, R2). While they are open, this node compares digests and moves members that are leaving.
func (s *Service) followLeadership() {
	ctx, cancel := context.WithCancel(context.Background())
	s.stop = cancel
	s.owned.Go(func() { s.buildIndexes(ctx) })
	s.owned.Go(func() { s.foldLayers(ctx) })
	s.owned.Go(func() { s.maintainCache(ctx) })
	s.owned.Go(func() { s.Activity().Watch(ctx) })
	s.owned.Go(func() { s.Transactions().EndAbandoned(ctx) })
	s.owned.Go(func() { s.warm(ctx) })
	s.owned.Go(func() { s.databases.Watch(ctx) })
	s.owned.Go(func() { s.ledger.Follow(ctx) })
	s.owned.Go(func() { s.AuditTrail().keepRefusals(ctx) })
	s.owned.Go(func() { s.cells.Follow(ctx) })
	s.owned.Go(func() {
		if s.machine.WaitRaised(ctx) == nil {
			s.courier.Run(ctx)
		}
	})
	s.owned.Go(func() {
		for awaitNoLeader(ctx, s.node, outcomeTimeout) {
			s.machine.Watches().Abandon()
		}
	})
	if s.tokens != nil {
		s.owned.Go(func() { s.tokens.Run(ctx) })
	}
	s.owned.Go(func() {
		endTerm := func() {}
		defer func() { endTerm() }()
		for change := range s.node.WatchLeadership(ctx) {
			endTerm()
			if !change.Leading {
				s.writeQueues.Close()
				s.txs.Close()
				s.AuditTrail().recordLeadership("ended", change.Term)
				continue
			}
			s.AuditTrail().recordLeadership("began", change.Term)
			s.writeQueues.Open(change.Term)
			s.txs.Open(change.Term)
			term, end := context.WithCancel(ctx)
			endTerm = end
			s.owned.Go(func() { s.Group.Steer(ctx, change.Term) })
			s.owned.Go(func() { s.lead(term, change.Term) })
		}
	})
}

// lead raises the cluster if its data is of an earlier release, and then starts the jobs of a term. They end with its context.
func (s *Service) lead(term context.Context, number uint64) {
	if err := s.Group.Raise(term); err != nil {
		return
	}
	s.owned.Go(func() { s.digests.Lead(term) })
	s.owned.Go(func() { s.Group.WatchSettings(term) })
	s.owned.Go(func() { s.AuditTrail().noteHeads(term) })
	s.owned.Go(func() { s.cells.Lead(term) })
	s.owned.Go(func() { s.catalog.Lead(term) })
	s.owned.Go(func() { s.expirer.Lead(term, number) })
	s.owned.Go(func() { s.health.RememberBackups(term, s.leader.Command) })
	if s.control != nil {
		s.owned.Go(func() { s.control.Lead(term) })
	}
	s.owned.Go(func() { s.ledger.Ledger.Lead(term, number) })
}

// mark proposes one mark of this leader's digests. It returns the mark's log index, and where the next one starts.
func (s *Service) mark(ctx context.Context, from int) (index uint64, next int, err error) {
	ctx, cancel := context.WithTimeout(ctx, markTimeout)
	defer cancel()
	result, err := s.leader.Command(ctx, func(h command.Header) command.Command {
		var mark *command.DigestMark
		mark, next = s.machine.Integrity().NextMark(h, from)
		return mark
	})
	return result.Index, next, err
}

// markPlaces proposes a mark of this leader's digests of some databases, and returns its log index.
func (s *Service) markPlaces(ctx context.Context, places []fsm.Place) (index uint64, err error) {
	ctx, cancel := context.WithTimeout(ctx, markTimeout)
	defer cancel()
	result, err := s.leader.Command(ctx, func(h command.Header) command.Command { return s.machine.Integrity().MarkOf(h, places) })
	return result.Index, err
}

// outcomeTimeout is how long a node without a leader waits for the outcome of writes, whatever their time limits (R10).
const outcomeTimeout = 30 * time.Second

// awaitNoLeader returns true once the node has known no leader for a span, and false when the context ends.
func awaitNoLeader(ctx context.Context, node *raft.Node, span time.Duration) bool {
	tick := time.NewTicker(span / 10)
	defer tick.Stop()
	for known := time.Now(); time.Since(known) < span; {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return false
		}
		if _, led := node.Leader(); led {
			known = time.Now()
		}
	}
	return true
}
