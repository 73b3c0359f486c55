package raft

import (
	"testing"
	"time"
)

// The leader here would tell its followers of a commit only with the next entry.
func TestFollower_LearnsOfACommitWhenItWaitsForIt(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	for _, node := range c.nodes {
		node.config.CommitTimeout = time.Hour
		c.start(node)
	}
	ctx := testContext(t)
	for _, strong := range []bool{true, false, true, false} {
		index, follower := c.write("a").Index, c.follower()
		var err error
		if strong {
			index, err = follower.ReadIndex(ctx)
		}
		if err == nil {
			err = follower.WaitApplied(ctx, index)
		}
		if err != nil {
			t.Fatalf("with a read index: %v: %v", strong, err)
		}
	}
}
