package ledger

import (
	"slices"
	"sort"
	"time"
)

// Statements of clients that do not retry wait for their tokens. If each node took a token whenever it found one, the node nearest
// to the leader would get them all. So the leader keeps one queue for the tenant, and assigns each new token to the node whose
// statement is next. The token stays in the pool until that node asks again.
//
// Nodes send only how many statements wait. A rise joins the end of the queue, and a fall leaves there. So a lost message or a new
// leader needs no repair: the next request restores the queue.
//
// Invariant: the queue decides only who may take the pool's tokens. It creates none, so it cannot make a tenant exceed its rate.
//
// An example, at 10 tokens a second: a follower reports one statement at 0 ms, and the leader two at 10 ms. The token of 100 ms is
// assigned to the follower, which fetches it at 160 ms. The leader asks at 100 ms in vain, and gets the tokens of 200 and 300 ms.

// TurnKind is the kind of a statement that waits for a token.
type TurnKind uint8

// The kinds. Statements of transactions that have written go first, since they hold locks. All others are served in the order of their arrival,
// except as front describes. No transaction begins while too many open ones wait: each would take so long that none ended.
const (
	TurnAlone TurnKind = iota
	TurnBeginReadOnly
	TurnBegin
	TurnInTransaction
	TurnAfterWrite
	turnKinds
)

const (
	// WritersInARow is how many tokens go to TurnAfterWrite before another statement gets one.
	WritersInARow = 3
	// spareEvery: of so many tokens, one is left to requests that do not queue, until they make up that part of the pool.
	spareEvery = 4
	// crowdedWait is the wait of open transactions' statements from which new transactions are held back.
	crowdedWait = 2 * time.Second
	// queueSilence is how long the statements of a node that does not ask keep their places.
	queueSilence = int64(time.Second)
	// togetherNs is the time within which new transactions count as simultaneous. It exceeds a round trip between nodes.
	togetherNs = int64(500 * time.Millisecond)
)

// Turns counts statements by their kind.
type Turns [turnKinds]uint64

// Total returns the number of statements.
func (t Turns) Total() (total uint64) {
	for _, count := range t {
		total += count
	}
	return total
}

// holdsBack reports whether statements of a kind get no token while t wait, at one token every intervalNs.
func (t Turns) holdsBack(turn TurnKind, intervalNs int64) bool {
	crowd := max(2, uint64(int64(crowdedWait)/max(intervalNs, 1)))
	return turn == TurnBegin && t[TurnInTransaction]+t[TurnAfterWrite] >= crowd || turn == TurnBeginReadOnly && t[TurnInTransaction] >= crowd
}

// Before returns how many of the statements are served before a new one.
func (t Turns) Before(turn TurnKind, intervalNs int64) (count uint64) {
	if turn == TurnAfterWrite {
		return t[turn]
	}
	for other := range turnKinds {
		if other == turn || !t.holdsBack(other, intervalNs) {
			count += t[other]
		}
	}
	return count
}

// tokenQueue is the leader's queue for one tenant. A nil one is empty.
type tokenQueue struct {
	nodes   []*queuedNode
	lines   [turnKinds][]queuedRun
	waiting Turns // in lines
	// lastRun and lastToken number the runs and the assigned tokens.
	lastRun, lastToken uint64
	// spare counts the pool's tokens that are left to requests that do not queue.
	spare, sinceSpare, sinceOther uint64
	// short means that the last request left statements waiting.
	short bool
}

type queuedNode struct {
	id string
	// waiting are in the lines; ready have left them, and have a token assigned.
	waiting, ready Turns
	askedAt        int64
	// lastToken is the number of its latest token of each kind.
	lastToken [turnKinds]uint64
}

// queuedRun is a number of statements that a node has reported at once.
type queuedRun struct {
	node          *queuedNode
	count, number uint64
	reportedAt    int64
}

// length returns the statements that have not fetched a token.
func (q *tokenQueue) length() (all Turns) {
	if q == nil {
		return all
	}
	for _, n := range q.nodes {
		for turn := range turnKinds {
			all[turn] += n.waiting[turn] + n.ready[turn]
		}
	}
	return all
}

// divide decides how many of the pool's tokens a node's request gets. It sets the fields of the loan that concern the queue.
func (x *rateState) divide(node string, ask TokenRequest, loan *Loan, now int64) (tokens uint64) {
	level := x.pace.level(x.pool, now) / Micro
	if x.queue != nil && !x.queue.forgetSilent(now) {
		x.queue = nil
	}
	if x.queue == nil {
		if ask.Waiting <= level || ask.Queued.Total() == 0 {
			loan.Served = ask.Queued
			return ask.Waiting
		}
		x.queue = &tokenQueue{}
	}
	q := x.queue
	n := q.report(node, ask.Queued, now)
	assigned := q.length().Total() - q.waiting.Total()
	free := q.assign(minus(level, assigned+q.spare), x.pace)
	for turn := range turnKinds {
		loan.Served[turn] = min(n.ready[turn], level-tokens)
		n.ready[turn] -= loan.Served[turn]
		tokens += loan.Served[turn]
	}
	direct := min(minus(ask.Waiting, ask.Queued.Total()), free+q.spare, level-tokens)
	q.spare -= minus(direct, free)
	loan.Queue = q.length()
	return tokens + direct
}

// forgetSilent removes the nodes that have reported no statements for a while, and reports whether any is left.
func (q *tokenQueue) forgetSilent(now int64) bool {
	q.nodes = slices.DeleteFunc(q.nodes, func(n *queuedNode) bool {
		silent := now-n.askedAt >= queueSilence
		if silent {
			q.resize(n, Turns{})
		}
		return silent
	})
	return len(q.nodes) > 0
}

// report notes how many statements wait at a node.
func (q *tokenQueue) report(node string, queued Turns, now int64) *queuedNode {
	i := slices.IndexFunc(q.nodes, func(n *queuedNode) bool { return n.id == node })
	if i < 0 && queued.Total() == 0 {
		return &queuedNode{}
	} else if i < 0 {
		i = len(q.nodes)
		q.nodes = append(q.nodes, &queuedNode{id: node})
	}
	if queued.Total() > 0 {
		q.nodes[i].askedAt = now
	}
	q.resize(q.nodes[i], queued)
	return q.nodes[i]
}

// resize adds or removes a node's statements at the end of the lines.
func (q *tokenQueue) resize(n *queuedNode, queued Turns) {
	for turn := range turnKinds {
		n.ready[turn] = min(n.ready[turn], queued[turn])
		line := q.lines[turn]
		had := n.waiting[turn]
		has := queued[turn] - n.ready[turn]
		if has > had {
			q.lastRun++
			line = append(line, queuedRun{n, has - had, q.lastRun, n.askedAt})
		}
		for i, gone := len(line)-1, minus(had, has); gone > 0; i-- {
			if run := &line[i]; run.node == n {
				run.count, gone = minus(run.count, gone), minus(gone, run.count)
				if run.count == 0 {
					line = slices.Delete(line, i, i+1)
				}
			}
		}
		q.lines[turn] = line
		q.waiting[turn] = q.waiting[turn] - had + has
		n.waiting[turn] = has
	}
}

// assign gives free tokens to the statements that are next, and returns how many are left.
func (q *tokenQueue) assign(free uint64, pool Pace) uint64 {
	for ; free > 0 && q.waiting.Total() > 0; free-- {
		q.sinceSpare++
		if q.short && q.sinceSpare >= spareEvery && q.spare < uint64(pool.tolerance/pool.interval)/spareEvery {
			q.spare++
			q.sinceSpare = 0
			continue
		}
		turn := q.next(pool.interval)
		q.sinceOther++
		if turn != TurnAfterWrite {
			q.sinceOther = 0
		}
		at := q.nextRun(turn)
		run := &q.lines[turn][at]
		q.lastToken++
		run.node.lastToken[turn] = q.lastToken
		q.waiting[turn]--
		run.node.waiting[turn]--
		run.node.ready[turn]++
		run.count--
		if run.count == 0 {
			copy(q.lines[turn][1:], q.lines[turn][:at])
			q.lines[turn] = q.lines[turn][1:]
		}
	}
	q.short = q.waiting.Total() > 0
	return free
}

// next returns the kind of the next statement. One must wait.
func (q *tokenQueue) next(intervalNs int64) TurnKind {
	next := TurnAfterWrite
	if q.waiting[next] > 0 && q.sinceOther < WritersInARow {
		return next
	}
	for turn := range TurnAfterWrite {
		if q.waiting[turn] > 0 && !q.waiting.holdsBack(turn, intervalNs) && (next == TurnAfterWrite || q.lines[turn][0].number < q.lines[next][0].number) {
			next = turn
		}
	}
	return next
}

// front returns the runs of a line that may get its next token. The leader hears of its own statements a round trip before those of
// other nodes. If a pool of sessions starts at once, its transactions would all begin first, and could take the whole minute that the
// others wait. So nodes alternate at transactions that arrived together.
func (q *tokenQueue) front(turn TurnKind) []queuedRun {
	line := q.lines[turn]
	if turn != TurnBegin && turn != TurnBeginReadOnly {
		return line[:min(1, len(line))]
	}
	return line[:sort.Search(len(line), func(i int) bool { return line[i].reportedAt-line[0].reportedAt >= togetherNs })]
}

// nextRun returns the position of the first run at the front whose node has waited longest for a token of that kind.
func (q *tokenQueue) nextRun(turn TurnKind) (next int) {
	front := q.front(turn)
	for i, run := range front {
		if run.node.lastToken[turn] < front[next].node.lastToken[turn] {
			next = i
		}
	}
	return next
}

// schedule tells a node when to ask again, for its statements and for other requests.
func (x *rateState) schedule(node string, loan *Loan, now int64) {
	q := x.queue
	if loan.Queue.Total() == 0 {
		return
	}
	loan.TurnNs = queueSilence
	next := x.pace.interval - int64(x.pace.level(x.pool, now)%Micro*uint64(x.pace.interval)/Micro)
	for turn, line := range q.lines {
		due := next
		before := int64(0)
		front := len(q.front(TurnKind(turn)))
		for i := 0; i < len(line) && due < loan.TurnNs && x.pace.interval > 0 && !q.waiting.holdsBack(TurnKind(turn), x.pace.interval); i++ {
			if line[i].node.id == node {
				loan.TurnNs = due
			}
			before += int64(line[i].count)
			if i+1 >= front {
				due = next + before*x.pace.interval
			}
		}
	}
	if q.spare == 0 && q.short {
		loan.NextNs = max(loan.NextNs, x.pace.interval)
	}
}
