package interleave

import (
	"math/rand/v2"
	"slices"
)

// ending is how a program ends.
type ending int

const (
	commit ending = iota
	rollback
	// autoCommit is that of a single statement outside of an explicit transaction.
	autoCommit
)

// program is the work of one client: one transaction.
type program struct {
	statements []statement
	ending     ending
}

// requests counts the statements, and the commit or rollback.
func (p program) requests() int {
	if p.ending == autoCommit {
		return 1
	}
	return len(p.statements) + 1
}

// Case is two or three programs, and an order of their requests.
type Case struct {
	// Theme says what the programs were drawn from.
	Theme    string
	programs []program
	// turns names the client that sends the next request. A client that still waits loses its turn, and catches up at the end.
	turns []int
}

// theme draws the statements of a program.
type theme struct {
	name string
	draw func(drawing) []statement
}

// The themes make programs meet. "mixed" lets each meet the others.
var themes = []theme{
	{"invoices", drawing.invoices}, {"folders", drawing.folders}, {"tags", drawing.tags}, {"merges", drawing.merges},
	{"parts", drawing.parts}, {"links", drawing.links}, {"links and updates", drawing.linkAndUpdate},
	{"deletes", drawing.deletes}, {"mixed", drawing.mixed}, {"mixed", drawing.mixed}, {"mixed", drawing.mixed},
}

// Draw returns a random case.
func Draw(random *rand.Rand) Case {
	d, theme := drawing{random}, pick(random, themes...)
	c := Case{Theme: theme.name}
	for range 2 + random.IntN(2) {
		p := program{statements: theme.draw(d), ending: pick(random, commit, commit, commit, commit, commit, rollback)}
		if len(p.statements) == 1 && d.oneIn(3) {
			p.ending = autoCommit
		}
		for i := range p.statements {
			p.statements[i].pauses = d.oneIn(3)
		}
		c.programs = append(c.programs, p)
	}
	if c = c.Shuffled(random); d.oneIn(3) {
		c.commitDuringStatement()
	}
	return c
}

// commitDuringStatement lets the first client end while the second one's first statement pauses. Chance alone rarely does.
func (c *Case) commitDuringStatement() {
	c.programs[1].statements[0].pauses = true
	first := append(slices.Repeat([]int{0}, c.programs[0].requests()-1), 1, 0)
	for _, client := range first {
		at := slices.Index(c.turns, client)
		c.turns = slices.Delete(c.turns, at, at+1)
	}
	c.turns = append(first, c.turns...)
	for i := range c.programs[0].statements {
		c.programs[0].statements[i].pauses = false
	}
}

// Shuffled returns the same programs with a random order of requests.
func (c Case) Shuffled(random *rand.Rand) Case {
	c.turns = nil
	for client, p := range c.programs {
		c.turns = append(c.turns, slices.Repeat([]int{client}, p.requests())...)
	}
	random.Shuffle(len(c.turns), func(i, j int) { c.turns[i], c.turns[j] = c.turns[j], c.turns[i] })
	return c
}

func pick[T any](random *rand.Rand, options ...T) T { return options[random.IntN(len(options))] }

type drawing struct{ *rand.Rand }

func (d drawing) oneIn(n int) bool { return d.IntN(n) == 0 }

func (d drawing) node() int { return d.IntN(nodes) }

// pair returns two different nodes, from one id on.
func (d drawing) pair(first int) (a, b int) {
	order := d.Perm(nodes - first)
	return first + order[0], first + order[1]
}

// around returns a node and another one, in either order.
func (d drawing) around(id int) (a, b int) {
	other := (id + 1 + d.IntN(nodes-1)) % nodes
	if d.oneIn(2) {
		return other, id
	}
	return id, other
}

func (d drawing) lock(id int) statement { return nothing().under(id, pick(d.Rand, waysToLock...)) }

// guarded locks a node, checks and writes, in one to three statements.
func (d drawing) guarded(guard int, g guardedWrite) []statement {
	way := pick(d.Rand, waysToLock...)
	check, write := g.inTwo()
	switch d.IntN(6) {
	case 0:
		return []statement{d.lock(guard), check, write}
	case 1:
		return []statement{d.lock(guard), g.inOne()}
	case 2:
		return []statement{check.under(guard, way), write}
	}
	return []statement{g.inOne().under(guard, way)}
}

func (d drawing) invoices() []statement { return d.guarded(0, nextInvoice()) }

func (d drawing) folders() []statement {
	return d.guarded(0, putInside(d.pair(pick(d.Rand, 1, 2, 2))))
}

// tags attaches and deletes the node that has no relationship at first.
func (d drawing) tags() []statement {
	const tag = nodes - 1
	if d.oneIn(2) {
		return d.guarded(tag, deleteIfUnused(tag))
	}
	return []statement{addLink(d.around(tag))}
}

func (d drawing) wording() mergeWording {
	value := pick(d.Rand, 1, 1, 2)
	return pick(d.Rand, mergeWording{}, mergeWording{inPattern: value}, mergeWording{inPattern: value}, mergeWording{onCreate: value}, mergeWording{always: value})
}

func (d drawing) merges() []statement {
	w := d.wording()
	w.undirected = d.oneIn(3)
	switch d.IntN(8) {
	case 0: // MERGE does not wait for it
		return []statement{addMember(1, 2)}
	case 1, 2:
		return []statement{mergeMember(2, 1, w)}
	}
	return []statement{mergeMember(1, 2, w)}
}

func (d drawing) parts() []statement {
	w := d.wording()
	w.onCreate, w.always = max(w.onCreate, w.always), 0 // the model has no lock of the new node
	return []statement{mergePart(1, w)}
}

// links only adds relationships, so nothing may wait.
func (d drawing) links() (statements []statement) {
	for range 1 + d.IntN(2) {
		statements = append(statements, addLink(d.around(0)))
	}
	return statements
}

// linkAndUpdate would deadlock if a link took a shared lock.
func (d drawing) linkAndUpdate() []statement { return []statement{addLink(d.around(0)), raise(0)} }

// deletes works on the nodes that have a link at first.
func (d drawing) deletes() (statements []statement) {
	for range 1 + d.IntN(2) {
		id := 1 + d.IntN(2)
		count, _ := deleteIfUnused(id).inTwo()
		statements = append(statements, pick(d.Rand,
			deleteNode(id), deleteLinks(1, 2), deleteLinks(1, 2), addLink(id, 3-id), addLink(d.around(id)), raise(id),
			count.under(id, pick(d.Rand, waysToLock...)),
		))
	}
	return statements
}

func (d drawing) mixed() (statements []statement) {
	for range 1 + d.IntN(2) {
		id := d.node()
		statements = append(statements, pick(d.Rand,
			[]statement{d.lock(id)}, []statement{raise(id)}, []statement{addLink(d.pair(0))}, []statement{deleteLinks(d.pair(1))},
			[]statement{deleteNode(id)}, d.guarded(id, deleteIfUnused(id)), d.guarded(id, nextInvoice()), d.invoices(), d.folders(),
			d.tags(), d.merges(), d.parts(), d.linkAndUpdate(),
		)...)
	}
	return statements
}
