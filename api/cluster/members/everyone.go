package members

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/peer"
)

// AskPatience bounds the wait for a node's answer.
const AskPatience = 2 * time.Second

// Everyone calls all members concurrently, and own for this node. missing names those that did not reply within AskPatience.
func Everyone[T any](ctx context.Context, node *raft.Node, method string, request []byte, own func(context.Context) (T, error)) (answers []T, missing []string) {
	ctx, cancel := context.WithTimeout(ctx, AskPatience)
	defer cancel()
	members := node.Members(ctx)
	self := node.Self().ID
	found := make([]T, len(members))
	faults := make([]error, len(members))
	var group sync.WaitGroup
	for i, m := range members {
		group.Go(func() {
			if m.ID == self {
				found[i], faults[i] = own(ctx)
				return
			}
			answer, err := node.Call(ctx, m.ID, method, request)
			if err == nil {
				err = peer.Unmarshal(answer, &found[i])
			}
			faults[i] = err
		})
	}
	group.Wait()
	for i, m := range members {
		if faults[i] != nil {
			missing = append(missing, cmp.Or(m.Name, m.ID))
			continue
		}
		answers = append(answers, found[i])
	}
	return answers, missing
}
