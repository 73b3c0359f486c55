package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
)

// ErrDigestsDiffer says that nodes report different digests. One that knows a database to be damaged does so until its repair.
var ErrDigestsDiffer = errors.New("digests differ")

// Agree waits until every running node has applied the same index, and returns the digests at that index. It fails if
// they differ.
func (c *Cluster) Agree(ctx context.Context) (Digest, error) {
	var first Digest
	err := Until(ctx, "the nodes to have applied the same index", func() (bool, error) {
		var all []Digest
		for _, n := range c.Nodes {
			if n.State() != Up {
				continue
			}
			d, err := c.Digest(ctx, n)
			if err != nil {
				return false, ctx.Err()
			}
			all = append(all, d)
		}
		for _, d := range all[1:] {
			if d.AppliedIndex != all[0].AppliedIndex {
				return false, nil
			}
		}
		first = all[0]
		return true, sameDigests(all)
	})
	return first, err
}

func sameDigests(all []Digest) error {
	want, err := json.Marshal(all[0].Databases)
	if err != nil {
		return err
	}
	for _, d := range all[1:] {
		got, err := json.Marshal(d.Databases)
		if err != nil {
			return err
		}
		if string(got) != string(want) {
			return fmt.Errorf("%w at index %d:\n%s: %s\n%s: %s", ErrDigestsDiffer, d.AppliedIndex, all[0].Node, want, d.Node, got)
		}
	}
	return nil
}
