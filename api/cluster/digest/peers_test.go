//go:build system

package digest_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/cluster/digest"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft/peer"
)

// These tests have the tag because Go compiles the whole node a second time for them. Package api tests repairs without it.

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// ward is a cluster whose leader makes a mark only when asked, and a follower, the patient, that receives verdicts about its
// copy of a database. The copy is undamaged, so the follower's reactions come from the verdicts alone.
type ward struct {
	*apitest.Cluster
	t                     *testing.T
	notes                 apitest.Logged
	leader, patient, well *apitest.Node
	place                 fsm.Place
	mark                  uint64
}

func newWard(t *testing.T) *ward {
	w := &ward{t: t}
	w.Cluster = apitest.StartWith(t, 3, apitest.Options{
		DigestEvery: time.Hour, ScrubEvery: time.Hour, Logger: slog.New(slog.NewTextHandler(&w.notes, nil)),
		TimeoutFactor: 4, // leadership must not move on a busy machine
	})
	account, _ := w.Tenant(t, "ann")
	w.place = fsm.Place{Tenant: account.ID}
	w.leader, w.patient = w.Leader(t), w.Follower(t)
	for _, n := range w.Nodes {
		if n != w.leader && n != w.patient {
			w.well = n
		}
	}
	w.marked()
	return w
}

// marked waits for a new mark that includes the database and that all nodes remember. Successive marks cover all databases.
func (w *ward) marked() {
	w.t.Helper()
	names := func(v fsm.Vote) bool { return v.Place == w.place }
	apitest.WaitFor(w.t, "a mark that names the database", func() bool {
		if _, err := w.say(w.patient, w.leader, "digest.damage", nil); err != nil { // makes the leader mark soon
			w.t.Fatal(err)
		}
		for index := w.patient.Machine.Applied(); index > w.mark; index-- {
			if !slices.ContainsFunc(w.Nodes, func(n *apitest.Node) bool {
				votes, _ := n.Machine.Integrity().Votes(index)
				return !slices.ContainsFunc(votes, names)
			}) {
				w.mark = index
				return true
			}
		}
		return false
	})
}

// say makes a call from one node to another.
func (w *ward) say(from, to *apitest.Node, method string, request []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(w.t.Context(), apitest.Patience)
	defer cancel()
	return from.Raft.Call(ctx, to.Raft.Self().ID, method, request)
}

// differs makes the leader send the verdict that the patient's copy differs, with a source for another store.
func (w *ward) differs(source string) {
	w.t.Helper()
	if _, err := w.say(w.leader, w.patient, "digest.verdict", digest.EncodeVerdict(w.mark, w.place, source)); err != nil {
		w.t.Fatal(err)
	}
}

// judge compares the copies again at the mark, like a leader that has sent the patient a verdict before.
func (w *ward) judge(on *apitest.Node) error {
	w.t.Helper()
	keeper := digest.Beside(digest.Config{
		Machine: on.Machine, Node: on.Raft, Logger: slog.New(slog.NewTextHandler(&w.notes, nil)), Every: apitest.Patience,
		Mark: func(context.Context, int) (uint64, int, error) { return w.mark, 0, nil },
	}, w.patient.Raft.Self().ID)
	err := keeper.Round(w.t.Context())
	if list := keeper.Differences(); len(list) != 0 {
		w.t.Errorf("got differences %+v between undamaged copies, want none", list)
	}
	return err
}

// behind delays a node's machine until the patient's is ahead of it, so that the node has no store that is recent enough.
func (w *ward) behind(n *apitest.Node, tenant string) (release func()) {
	w.t.Helper()
	release = n.Gate.Hold()
	w.Tenant(w.t, tenant)
	apitest.WaitFor(w.t, "the patient ahead of its source", func() bool { return w.patient.Machine.Applied() > n.Machine.Applied() })
	return release
}

// damaged reports whether the patient has stopped serving its copy.
func (w *ward) damaged() bool {
	return errors.Is(w.patient.Machine.Integrity().CheckWritable(w.place.Tenant, w.place.Database), fsm.ErrDamaged)
}

// TestVerdict_OnlyTheLeadersCounts: otherwise any node could stop another one's reads.
func TestVerdict_OnlyTheLeadersCounts(t *testing.T) {
	t.Parallel()
	w := newWard(t)
	verdict := digest.EncodeVerdict(w.mark, w.place, "")
	if _, err := w.say(w.well, w.patient, "digest.verdict", verdict); peer.CodeOf(err) != peer.CodeRefused || w.damaged() {
		t.Errorf("a follower's verdict: got %v, want it refused", err)
	}
	if _, err := w.say(w.leader, w.patient, "digest.verdict", verdict[:3]); peer.CodeOf(err) != peer.CodeRefused || w.damaged() {
		t.Errorf("a malformed verdict: got %v, want it refused", err)
	}
	if _, err := w.say(w.leader, w.patient, "digest.verdict", digest.EncodeVerdict(1, w.place, "")); err != nil || w.damaged() {
		t.Errorf("a verdict for an earlier mark: got %v, want it ignored", err)
	}
	stream, err := w.well.Raft.Stream(t.Context(), w.patient.Raft.Self().ID, "digest.store", []byte("all"))
	if err == nil {
		_, err = stream.Receive()
		stream.Close()
	}
	if peer.CodeOf(err) != peer.CodeRefused {
		t.Errorf("a request for a store without an index: got %v, want it refused", err)
	}
}

// TestVerdict_IsCarriedOut: the node stops its reads, whether or not it finds another store, and resumes them when the
// leader finds no difference any more. A node that no longer leads cannot do that.
func TestVerdict_IsCarriedOut(t *testing.T) {
	t.Parallel()
	w := newWard(t)
	w.differs("nobody")
	apitest.WaitFor(t, "a repair that fails", func() bool { return w.notes.Count("store repair failed", "from=nobody") == 1 })
	if err := w.judge(w.well); err != nil || !w.damaged() || w.notes.Count("sending the result of a digest comparison failed") != 1 {
		t.Errorf("a follower's comparison: got error %v, want no effect on the damaged copy and one failed verdict", err)
	}
	if err := w.judge(w.leader); err != nil || w.damaged() {
		t.Errorf("after the leader found no difference: error %v, or the copy is still not served", err)
	}
}

// TestVerdict_OneStoreIsFetched, even if the node gets several verdicts meanwhile. If the source is lost, nothing changes.
func TestVerdict_OneStoreIsFetched(t *testing.T) {
	t.Parallel()
	w := newWard(t)
	source := "from=" + w.well.Raft.Self().ID
	fetched := func(times int) func() bool {
		return func() bool { return w.notes.Count("fetching a store", source) == times }
	}
	release := w.behind(w.well, "bob")
	defer release()
	w.differs(w.well.Raft.Self().ID)
	apitest.WaitFor(t, "a repair", fetched(1))
	w.differs(w.well.Raft.Self().ID)
	w.differs(w.well.Raft.Self().ID)
	release()
	apitest.WaitFor(t, "the copy replaced", func() bool { return w.notes.Count("store repaired", source) == 1 && !w.damaged() })

	w.marked()
	if !fetched(1)() {
		t.Error("a second store was fetched although the copy had been replaced")
	}
	release = w.behind(w.well, "cid")
	defer release()
	w.differs(w.well.Raft.Self().ID)
	apitest.WaitFor(t, "another repair", fetched(2))
	w.Links.Isolate(w.well.Name)
	apitest.WaitFor(t, "its end", func() bool { return w.notes.Count("store repair failed", source) == 1 })
	if !w.damaged() {
		t.Error("the node serves a copy that differs")
	}
}

// TestLead_JudgesOnlyNodesThatRememberTheMark: not those that are cut off or have restarted since.
func TestLead_JudgesOnlyNodesThatRememberTheMark(t *testing.T) {
	t.Parallel()
	w := newWard(t)
	w.patient.Stop(t)
	if err := w.judge(w.leader); err != nil {
		t.Errorf("with one node cut off: %v", err)
	}
	w.patient.Restart(t)
	if err := w.judge(w.leader); err != nil || w.damaged() {
		t.Errorf("a node that has restarted was judged: %v", err)
	}
	w.mark = 1
	if err := w.judge(w.leader); err == nil {
		t.Error("a mark that no node remembers was compared")
	}
}
