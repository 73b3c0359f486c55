package digest

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
)

// Intervals and timeouts.
const (
	// DefaultEvery is the interval between marks (R18).
	DefaultEvery = 10 * time.Second
	// DefaultScrubEvery is the pause between two rounds of the scrub.
	DefaultScrubEvery = 10 * time.Minute
	// minInterval is the shortest interval between marks when nodes report damage.
	minInterval = time.Second
	// answerTimeout bounds the wait for the votes of other nodes, which must apply the mark first.
	answerTimeout = 5 * time.Second
	// tellTimeout bounds each call that sends a verdict or reports damage.
	tellTimeout = 2 * time.Second
	// transferTimeout bounds an attempt to transfer leadership.
	transferTimeout = 5 * time.Second
)

// Config holds what a Keeper depends on.
type Config struct {
	Machine *fsm.StateMachine
	Node    *raft.Node
	Logger  *slog.Logger
	// Mark proposes a mark that starts at a position in the list of databases. It returns the mark's log index once this
	// node has applied it, and where the next mark starts.
	Mark func(ctx context.Context, from int) (index uint64, next int, err error)
	// MarkPlaces proposes a mark of these databases, and returns its log index once this node has applied it. If it is nil,
	// nothing is screened.
	MarkPlaces func(ctx context.Context, places []fsm.Place) (index uint64, err error)
	// Every is the interval between marks, 0 = DefaultEvery. ScrubEvery is the pause between rounds of the scrub, 0 =
	// DefaultScrubEvery.
	Every, ScrubEvery time.Duration
}

// Difference is a database on which a node differs from the majority, or that has no majority.
type Difference struct {
	Node  string // "" if there is no majority
	Place fsm.Place
	// Index is the mark's log index.
	Index uint64
}

// Keeper compares and repairs. It is safe for concurrent use. Close stops it.
type Keeper struct {
	config       Config
	nudges       chan struct{} // a node reported damage: mark soon
	jobs         chan job      // the next repair
	recounts     chan *recount // the next recount
	storeDamaged chan struct{} // the store's files may be damaged
	stop         func()
	owned        sync.WaitGroup

	fetching sync.Mutex // held during a repair, so that one runs at a time

	mu          sync.Mutex
	notified    map[string]bool // guarded by mu: nodes whose last verdict named a database
	differences []Difference    // guarded by mu: of the last mark this node judged
	recount     *recount        // guarded by mu: the last one asked for
	judged      *judgement      // guarded by mu: for the same mark; nil while this node does not lead
}

// New returns a keeper, registers its calls, and starts the scrub and the repairs.
func New(config Config) *Keeper {
	if config.Every == 0 {
		config.Every = DefaultEvery
	}
	if config.ScrubEvery == 0 {
		config.ScrubEvery = DefaultScrubEvery
	}
	k := &Keeper{config: config, nudges: make(chan struct{}, 1), jobs: make(chan job, 1), storeDamaged: make(chan struct{}, 1), notified: map[string]bool{}}
	k.recounts = make(chan *recount, 1)
	k.register()
	ctx, cancel := context.WithCancel(context.Background())
	k.stop = cancel
	k.owned.Go(func() { k.scrub(ctx) })
	k.owned.Go(func() { k.reportDamage(ctx) })
	k.owned.Go(func() { k.repairs(ctx) })
	k.owned.Go(func() { k.replacements(ctx) })
	return k
}

// Close stops the keeper's goroutines and waits for them. Lead must have returned.
func (k *Keeper) Close() {
	k.stop()
	k.owned.Wait()
}

// Compared reports whether this node leads and has judged a mark in its term.
func (k *Keeper) Compared() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.judged != nil
}

// Differences returns what this node found, as the leader, at its last mark.
func (k *Keeper) Differences() []Difference {
	k.mu.Lock()
	defer k.mu.Unlock()
	return append([]Difference(nil), k.differences...)
}

// Lead marks and judges until ctx ends, which must happen when this node's term ends. The first mark is made at once, so
// that a new leader knows what its predecessor knew.
func (k *Keeper) Lead(ctx context.Context) {
	defer k.setJudged(nil)
	timer := time.NewTimer(0)
	defer timer.Stop()
	var last time.Time
	for from := 0; ; {
		select {
		case <-ctx.Done():
			return
		case <-k.nudges:
			timer.Reset(max(0, min(minInterval, k.config.Every)-time.Since(last)))
			continue
		case <-timer.C:
		}
		last = time.Now()
		next, err := k.round(ctx, from)
		if err != nil && ctx.Err() == nil {
			k.config.Logger.Warn("comparing digests failed", "error", err.Error())
		}
		from = next
		timer.Reset(k.config.Every)
	}
}

// round proposes one mark, compares the votes, and sends the verdicts.
func (k *Keeper) round(ctx context.Context, from int) (next int, err error) {
	index, next, nodes, err := k.mark(ctx, from, slices.Concat(k.config.Node.Membership().Voters(), k.config.Node.Membership().Learners()))
	if err != nil {
		return from, err
	}
	own, known := k.config.Machine.Integrity().Votes(index)
	if !known {
		return next, errors.New("the digests at the checkpoint were discarded before they could be compared")
	}
	voters := k.config.Node.Membership().Voters()
	learners := k.config.Node.Membership().Learners()
	answers := k.collectVotes(ctx, index, own, nodes)
	j := judge(voters, learners, answers)
	k.note(index, nodes, j)
	k.setJudged(&j)
	k.settle(ctx, index, nodes, answers, j)
	return next, nil
}

// setJudged remembers the judgement from which serveSources answers.
func (k *Keeper) setJudged(j *judgement) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.judged = j
}

// note remembers and logs the differences at a mark.
func (k *Keeper) note(index uint64, nodes []string, j judgement) {
	var list []Difference
	for _, node := range nodes {
		for _, place := range j.minority[node] {
			list = append(list, Difference{Node: node, Place: place, Index: index})
		}
	}
	for _, place := range j.readOnly {
		list = append(list, Difference{Place: place, Index: index})
	}
	for _, d := range list {
		k.config.Logger.Error("digests differ", "mark", index, "node", d.Node, "tenant", d.Place.Tenant.String(),
			"database", uint32(d.Place.Database), "majority", d.Node != "")
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.differences = list
}

// settle acts on a judgement. A leader in the minority stops its own reads, then transfers leadership; the first mark of the
// next leader brings it the verdict that starts its repair.
func (k *Keeper) settle(ctx context.Context, index uint64, nodes []string, answers map[string][]fsm.Vote, j judgement) {
	self := k.config.Node.Self().ID
	k.config.Machine.Integrity().Judge(fsm.Judgement{Index: index, Minority: j.minority[self], ReadOnly: j.readOnly})
	for _, node := range nodes {
		_, answered := answers[node]
		news := len(j.minority[node]) > 0 || len(j.readOnly) > 0
		if node == self || !answered || !news && !k.wasNotified(node) {
			continue
		}
		v := verdict{Index: index, Minority: placesOnWire(j.minority[node]), ReadOnly: placesOnWire(j.readOnly), Source: j.source(node, self)}
		if err := k.sendVerdict(ctx, node, v); err != nil {
			k.config.Logger.Warn("sending the result of a digest comparison failed", "node", node, "error", err.Error())
			continue
		}
		k.setNotified(node, news)
	}
	if len(j.minority[self]) > 0 {
		k.transferLeadership(ctx, self, j)
	}
}

func (k *Keeper) transferLeadership(ctx context.Context, self string, j judgement) {
	if len(j.whole) == 0 {
		k.config.Logger.Error("this leader's data differs from the majority, keeping leadership because no undamaged node answered")
		return
	}
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	k.config.Logger.Error("transferring leadership, this node's copy of a database is damaged", "node", self, "to", j.whole[0])
	if err := k.config.Node.TransferLeadership(ctx, j.whole[0]); err != nil {
		k.config.Logger.Warn("leadership transfer failed", "error", err.Error())
	}
}

func (k *Keeper) wasNotified(node string) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.notified[node]
}

// setNotified remembers whether a node's verdict named a database. Only members are asked, so the map is bounded.
func (k *Keeper) setNotified(node string, news bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if news {
		k.notified[node] = true
	} else {
		delete(k.notified, node)
	}
}
