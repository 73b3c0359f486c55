//go:build system

package chaos

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// moveFault hits the leader of a cell, or all its nodes, when the source has logged a step.
type moveFault struct {
	step, cell string
	all, kill  bool
}

// checkMoveFaults moves a tenant back and forth, each time with a fault, and checks the histories of clients at all nodes. A pause
// stands for a cut. Package scripts/test/virtual has real cuts, and hits each step exactly; here a fault comes within a millisecond or so.
func (s *service) checkMoveFaults(t *testing.T) {
	random := seed.Rand(t)
	var faults []moveFault
	for _, step := range []string{"begun", "copied", "fenced", "sealed", "departed", "activated"} {
		for _, cell := range []string{"source", "target", "home"} {
			faults = append(faults, moveFault{step, cell, false, true}, moveFault{step, cell, true, true}, moveFault{step, cell, false, false}, moveFault{step, cell, true, false})
		}
	}
	random.Shuffle(len(faults), func(i, k int) { faults[i], faults[k] = faults[k], faults[i] })
	c, at := s.customerIn(t, cluster.Within(t, time.Minute), "faults", "unlimited", "east"), "east"
	cluster.Ask(t, t.Context(), c.Client, s.Nodes[0], cluster.Query{Text: "CREATE INDEX FOR (r:Register) ON (r.history)"})
	moves, stayed, operations, unknown := cluster.Size(1, 100), 0, 0, 0
	for number := range moves {
		f, to := faults[number%len(faults)], map[string]string{"east": "west", "west": "east"}[at]
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
		working, stop := context.WithCancel(ctx)
		h := &history{nodes: s.AllNodes(), k: c.Client, number: number, begin: time.Now(), seed: random.Uint64()}
		done := make(chan error, 1)
		go func() {
			done <- parallel(working, len(h.nodes), func(working context.Context, client int) error { return h.client(ctx, working, client) })
		}()
		more := func() error {
			before := h.count.Load()
			return cluster.Until(ctx, "operations", func() (bool, error) { return h.count.Load() >= before+100 || len(done) > 0, nil })
		}
		must(t, more())
		m, err := s.moveUnder(ctx, f, c.tenant, at, to, time.Duration(random.IntN(2500))*time.Millisecond)
		if err == nil {
			err = more()
		}
		stop()
		clients := <-done
		cancel()
		if err != nil || clients != nil {
			t.Fatalf("move %d, %+v: %v; clients: %v", number, f, err, clients)
		}
		if at = m.Cell; at != to {
			stayed++
		}
		if operations, unknown = operations+len(h.operations), unknown+h.judge(t); t.Failed() {
			t.Fatalf("move %d, %+v", number, f)
		}
	}
	t.Logf("%d moves, %d of them given up; %d operations (%d of unknown outcome), all linearizable", moves, stayed, operations, unknown)
}

func (s *service) moveUnder(ctx context.Context, f moveFault, tenant, from, to string, lasts time.Duration) (m cluster.Move, err error) {
	hit := s.cells[map[string]string{"source": from, "target": to, "home": "home"}[f.cell]]
	source, err := s.cells[from].Leader(ctx)
	if err != nil {
		return m, err
	}
	victims := hit.Nodes
	if !f.all {
		leader, err := hit.Leader(ctx)
		if err != nil {
			return m, err
		}
		victims = []*cluster.Node{leader}
	}
	reached, err := followLog(source, "step="+f.step)
	if err != nil {
		return m, err
	}
	asked := make(chan error, 1)
	go func() { asked <- s.BeginMove(ctx, tenant, to) }() // the fault may take the answer
	if err := reached(ctx); err != nil {
		return m, fmt.Errorf("%w (the request: %v)", err, <-asked)
	}
	begin, end := (*cluster.Node).Pause, (*cluster.Node).Resume
	if f.kill {
		begin, end = (*cluster.Node).Kill, (*cluster.Node).Start
	}
	each := func(do func(*cluster.Node) error) error {
		return parallel(ctx, len(victims), func(_ context.Context, i int) error { return do(victims[i]) })
	}
	if err := each(begin); err != nil {
		return m, err
	}
	<-time.After(lasts) // the length of the fault
	if err := each(end); err != nil {
		return m, err
	}
	if err := hit.Ready(ctx); err != nil {
		return m, err
	}
	<-asked
	return s.AwaitMove(ctx, tenant)
}

// followLog returns a function that waits until a node logs a text from now on.
func followLog(n *cluster.Node, text string) (func(context.Context) error, error) {
	file, err := os.Open(n.LogFile())
	if err == nil {
		_, err = file.Seek(0, io.SeekEnd)
	}
	return func(ctx context.Context) error {
		defer file.Close()
		look := time.NewTicker(200 * time.Microsecond)
		defer look.Stop()
		for logged := new(bytes.Buffer); ; <-look.C {
			if _, err := logged.ReadFrom(file); err != nil || bytes.Contains(logged.Bytes(), []byte(text)) {
				return err
			} else if ctx.Err() != nil {
				return fmt.Errorf("%s has not logged %q", n.Name, text)
			}
		}
	}, err
}
