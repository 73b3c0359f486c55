package digest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/raft/peer"
)

// Marks find databases whose records differ, and the leader's verdict says what to do. Damaged files are different: only
// this node notices them, they may belong to no particular database, and the node may be unable to vote. So it asks for
// another store itself.

// sources is the leader's answer: the nodes whose stores may be copied, the best first.
type sources struct{ Nodes []string }

// checkFiles handles damage that is not in a database: to the store's files, or to a snapshot.
func (k *Keeper) checkFiles() {
	stale := k.config.Machine.SnapshotDamaged()
	if k.config.Machine.Recovery().StoreDamage() == nil {
		if stale {
			k.config.Node.Compactor().Request()
		}
		return
	}
	select {
	case k.storeDamaged <- struct{}{}:
	default: // one is pending already
	}
}

// replacements fetches other stores until this node's files are undamaged.
func (k *Keeper) replacements(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-k.storeDamaged:
		}
		for told := ""; k.config.Machine.Recovery().StoreDamage() != nil; {
			err := k.replace(ctx)
			if err != nil && ctx.Err() == nil && err.Error() != told {
				told = err.Error()
				k.config.Logger.Error("replacing the damaged store failed, will retry", "error", told)
			}
			if err != nil && !leader.Sleep(ctx, min(minInterval, k.config.Every)) {
				return
			}
		}
	}
}

// replace makes one attempt. A leader transfers leadership first: it would stand still during the exchange, and the next
// leader can tell whose store may be copied.
func (k *Keeper) replace(ctx context.Context) error {
	self := k.config.Node.Self().ID
	voters := k.config.Node.Membership().Voters()
	if len(voters) == 1 && voters[0] == self && len(k.config.Node.Membership().Learners()) == 0 {
		return k.config.Machine.Recovery().ReportUnrepairable()
	}
	leader, known := k.config.Node.Leader()
	switch {
	case !known:
		return errors.New("no leader is known")
	case leader.ID == self:
		ctx, cancel := context.WithTimeout(ctx, transferTimeout)
		defer cancel()
		return errors.Join(errors.New("this node must transfer leadership first"), k.config.Node.TransferLeadership(ctx, ""))
	}
	if err := k.awaitLog(ctx); err != nil {
		return err
	}
	nodes, err := k.askSources(ctx, leader.ID)
	if err != nil {
		return fmt.Errorf("ask node %s for a store to copy: %w", leader.ID, err)
	}
	err = errors.New("no node has a store that can be copied now")
	for _, node := range nodes {
		if err = k.copyFrom(ctx, node); err == nil {
			return nil
		}
	}
	return err
}

// awaitLog waits until this node has the log, from which a copy catches up. A node that is too far behind gets a snapshot instead,
// and may not have room for both.
func (k *Keeper) awaitLog(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, tellTimeout)
	defer cancel()
	if k.config.Machine.WaitApplied(ctx, k.config.Node.Status(ctx).CommitIndex) != nil {
		return errors.New("this node must catch up with the log first")
	}
	return nil
}

func (k *Keeper) copyFrom(ctx context.Context, node string) error {
	k.fetching.Lock()
	defer k.fetching.Unlock()
	if k.config.Machine.Recovery().StoreDamage() == nil { // another repair was faster
		return nil
	}
	logger := k.config.Logger.With("from", node)
	logger.Info("fetching a store from another node, this one's files are damaged")
	started := time.Now()
	if err := k.fetch(ctx, job{source: node}); err != nil {
		return fmt.Errorf("copy the store of node %s: %w", node, err)
	}
	k.config.Node.Compactor().Request() // the last snapshot is of the damaged store
	logger.Info("store replaced", "took", time.Since(started))
	return nil
}

func (k *Keeper) askSources(ctx context.Context, leader string) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, tellTimeout)
	defer cancel()
	encoded, err := k.config.Node.Call(ctx, leader, methodSources, nil)
	var answer sources
	if err == nil {
		err = peer.Unmarshal(encoded, &answer)
	}
	return answer.Nodes, err
}

func (k *Keeper) serveSources(_ context.Context, from string, _ []byte) ([]byte, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.judged == nil {
		return nil, peer.Refuse(peer.CodeRefused, "this leader has not compared digests yet")
	}
	return peer.Marshal(&sources{Nodes: slices.Clip(k.judged.sources(from, k.config.Node.Self().ID))})
}
