package interleave

import (
	"fmt"
	"slices"
	"strings"
	"sync"
)

// Server is a database at read committed, whose content Play replaces.
type Server interface {
	// Connect opens a session.
	Connect() Session
	// Strings returns the only column of a query that must succeed.
	Strings(query string) []string
	// Await returns when each request has ended, waits for a lock, or pauses. With outlastPauses it also waits for the last kind.
	// running counts the requests that have not ended.
	Await(running func() int, outlastPauses bool)
}

// Session is the connection of one client. Errors have Neo4j's status code in their text.
type Session interface {
	Begin(database string) error
	// Run returns the one integer of a statement. Without Begin, the statement commits by itself.
	Run(query string) (int, error)
	Commit() error
	Rollback() error
	Close()
}

// request is a statement, commit or rollback that was sent. Times count the events of a history.
type request struct {
	text        string
	sent, ended int
	result      int
	err         error
	// waiting has the times at which it was seen to wait for a lock.
	waiting []int
}

func (r *request) isDeadlock() bool {
	return r.err != nil && strings.Contains(r.err.Error(), "Neo.TransientError.Transaction.DeadlockDetected")
}

// History is what the clients of a case have seen.
type History struct {
	Case
	// requests has those of each client. A client stops at its first error.
	requests [][]*request
	final    []string
}

// player runs one case.
type player struct {
	server   Server
	sessions []Session
	clients  sync.WaitGroup

	mu      sync.Mutex
	history History // guarded by mu
	now     int     // guarded by mu
}

// Play runs a case on a new graph.
func Play(server Server, c Case) History {
	server.Strings(setup)
	p := &player{server: server, history: History{Case: c, requests: make([][]*request, len(c.programs))}}
	for range c.programs {
		p.sessions = append(p.sessions, server.Connect())
	}
	for _, client := range c.turns {
		p.takeTurn(client)
	}
	for unfinished := true; unfinished; { // the server's time limits end any wait
		unfinished = false
		for client := range c.programs {
			unfinished = p.takeTurn(client) || unfinished
		}
	}
	p.clients.Wait()
	for _, session := range p.sessions {
		session.Close()
	}
	p.history.final = slices.Sorted(slices.Values(server.Strings(dump)))
	return p.history
}

// takeTurn lets a client send its next request, unless it still waits. It reports whether the client had anything left to do.
func (p *player) takeTurn(client int) bool {
	if slices.Contains(p.running(), client) {
		if p.await(true); slices.Contains(p.running(), client) {
			return true
		}
	}
	if !p.send(client) {
		return false
	}
	p.await(false)
	return true
}

// running returns the clients whose last request has not ended.
func (p *player) running() (clients []int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for client, sent := range p.history.requests {
		if len(sent) > 0 && sent[len(sent)-1].ended == 0 {
			clients = append(clients, client)
		}
	}
	return clients
}

func (p *player) mayPause() bool {
	return slices.ContainsFunc(p.running(), func(client int) bool {
		statements, at := p.history.programs[client].statements, len(p.history.requests[client])-1
		return at < len(statements) && statements[at].pauses
	})
}

// await lets the requests run. Those that are left, and cannot be pausing, wait for locks.
func (p *player) await(outlastPauses bool) {
	mayPause := p.mayPause()
	if p.server.Await(func() int { return len(p.running()) }, mayPause && outlastPauses); mayPause && !outlastPauses {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.now++
	for _, r := range slices.Concat(p.history.requests...) {
		if r.ended == 0 {
			r.waiting = append(r.waiting, p.now)
		}
	}
}

// send starts the next request of a client, and reports whether there is one.
func (p *player) send(client int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	program, session, at, last := p.history.programs[client], p.sessions[client], len(p.history.requests[client]), &request{}
	if at > 0 {
		last = p.history.requests[client][at-1]
	}
	if at == program.requests() || last.err != nil {
		return false
	}
	p.now++
	r := &request{sent: p.now, text: "COMMIT"}
	call := func() (int, error) { return 0, session.Commit() }
	if at < len(program.statements) {
		r.text = program.statements[at].query(last.result)
		call = func() (int, error) {
			if at == 0 && program.ending != autoCommit {
				if err := session.Begin(""); err != nil {
					return 0, err
				}
			}
			return session.Run(r.text)
		}
	} else if program.ending == rollback {
		r.text, call = "ROLLBACK", func() (int, error) { return 0, session.Rollback() }
	}
	p.history.requests[client] = append(p.history.requests[client], r)
	p.clients.Go(func() {
		result, err := call()
		if err != nil {
			session.Close() // as a driver does, so that no lock is left
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		p.now++
		r.result, r.err, r.ended = result, err, p.now
	})
	return true
}

// String tells the history in the order of its events.
func (h History) String() string {
	type event struct {
		at   int
		text string
	}
	var events []event
	for client, requests := range h.requests {
		for _, r := range requests {
			name, text, answer := string(rune('A'+client)), r.text, fmt.Sprint("gets ", r.result)
			if h.programs[client].ending == autoCommit {
				text = "(auto-commit) " + text
			}
			if r.err != nil {
				answer = fmt.Sprintf("fails: %.300v", r.err)
			} else if r.text == "COMMIT" || r.text == "ROLLBACK" {
				answer = "has ended"
			}
			events = append(events, event{r.sent, name + ": " + text}, event{r.ended, "  " + name + " " + answer})
			if len(r.waiting) > 0 {
				events = append(events, event{r.waiting[0], "  " + name + " waits"})
			}
		}
	}
	slices.SortStableFunc(events, func(a, b event) int { return a.at - b.at })
	var story strings.Builder
	for _, e := range events {
		story.WriteString(e.text + "\n")
	}
	return story.String() + "The graph has " + strings.Join(h.final, ", ")
}
