package api_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/scripts/test/size"
	"github.com/hivellm/nexus/tenancy"
)

// program is a drawn transaction or single statement at read committed, as its client saw it.
type program struct {
	name    string
	fate    fate
	appends map[int]int      // by list: how often it has appended its name
	seen    map[int][]string // by list: the last state that it has read before appending to it
	floor   map[int][]string // by list: who was acknowledged before that read began
	failure error
}

// programs are the clients' shared record.
type programs struct {
	mu           sync.Mutex
	all          []*program
	acknowledged map[int][]string
}

const programLists = 4

// programWrites have small numbers in the place of each #. They meet at keys, patterns and the ends of relationships.
var programWrites = []string{
	"MERGE (k:Key {id: #}) SET k.n = coalesce(k.n, 0) + 1",
	"CREATE (:Key {id: #})",
	"MATCH (k:Key {id: #}) SET k.id = #",
	"MATCH (k:Key {id: #}) DETACH DELETE k",
	"MATCH (a:Key {id: #}), (b:Key {id: #}) CREATE (a)-[:TO]->(b)",
	"MATCH (a:Key {id: #})-[r:TO]->() DELETE r",
	"MERGE (:Loose {id: # * 10 + #})",
	"MATCH (l:List {id: #}) MERGE (l)-[:HAS]->(:Child {id: # * 10 + #})",
}

func (p *program) run(t *testing.T, c *apitest.Cluster, key string, r *rand.Rand, shared *programs) {
	at := c.Nodes[r.IntN(len(c.Nodes))]
	appendTo := func(list int) string {
		p.appends[list]++
		return fmt.Sprintf("MATCH (l:List {id: %d}) SET l.names = l.names + '%s'", list, p.name)
	}
	write := func() string {
		return strings.Map(func(c rune) rune {
			if c == '#' {
				return '0' + r.Int32N(programLists)
			}
			return c
		}, programWrites[r.IntN(len(programWrites))])
	}
	mark := fmt.Sprintf("CREATE (:Mark {name: '%s'})", p.name)
	if r.IntN(4) == 0 {
		_, err := ask(at, key, statement.Request{Query: mark + " WITH 1 AS one " + appendTo(r.IntN(programLists)) + " WITH count(*) AS one " + write()})
		p.end(err)
		return
	}
	principal, err := at.Service.Authenticate(key)
	var held *transaction.HeldTx
	if err == nil {
		held, err = at.Service.Transactions().Hold(t.Context(), principal, transaction.TxSpec{})
	}
	if p.fate, p.failure = abandoned, err; err != nil {
		return
	}
	defer held.Rollback(t.Context())
	h := &heldTx{connection{t, at, key}, held}
	for left := 1 + r.IntN(4); left > 0 && err == nil; left-- {
		switch list := r.IntN(programLists); r.IntN(3) {
		case 0:
			_, err = h.run(appendTo(list))
		case 1:
			_, err = h.run(write())
		default:
			shared.mu.Lock()
			floor := slices.Clone(shared.acknowledged[list])
			shared.mu.Unlock()
			var got *answer
			if got, err = h.run(fmt.Sprintf("MATCH (l:List {id: %d}) UNWIND l.names AS name RETURN name", list)); err == nil && p.appends[list] == 0 {
				p.seen[list], p.floor[list] = namesIn(got), floor
			}
		}
		time.Sleep(time.Duration(r.IntN(3)) * time.Millisecond)
	}
	if err == nil {
		_, err = h.run(mark)
	}
	if p.failure = err; err == nil && r.IntN(8) > 0 {
		_, err = h.commit()
		p.end(err)
	}
}

func (p *program) end(err error) {
	switch p.failure, p.fate = err, refused; {
	case err == nil:
		p.fate = committed
	case apierror.CodeOf(err) == apierror.UnknownOutcome, apierror.CodeOf(err) == apierror.AnswerLost:
		p.fate = unknown
	}
}

func namesIn(a *answer) []string {
	return strings.FieldsFunc(a.text(), func(c rune) bool { return strings.ContainsRune(`[]"`, c) })
}

// TestReadCommitted_History runs drawn programs through all nodes while leadership moves or leaders are cut off.
func TestReadCommitted_History(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}})
		_, key := c.TenantWith(t, tenants.Spec{Name: "ann", Plan: "enterprise", Settings: tenancy.Settings{Isolation: new(tenancy.ReadCommitted)}})
		for _, n := range c.Nodes {
			apitest.Authenticate(t, n, key)
		}
		must(t, c.Nodes[0], key, "CREATE CONSTRAINT FOR (k:Key) REQUIRE k.id IS UNIQUE")
		must(t, c.Nodes[0], key, fmt.Sprintf("UNWIND range(0, %d) AS i CREATE (:List {id: i, names: []})", programLists-1))
		shared, stop := &programs{acknowledged: map[int][]string{}}, make(chan struct{})
		var clients, nemesis sync.WaitGroup
		for client := range uint64(6) {
			r := rand.New(rand.NewPCG(seed.Value(t), client))
			clients.Go(func() {
				for i := range size.Long(60, 600) {
					p := &program{name: fmt.Sprintf("%d-%d", client, i), appends: map[int]int{}, seen: map[int][]string{}, floor: map[int][]string{}}
					p.run(t, c, key, r, shared)
					shared.mu.Lock()
					shared.all = append(shared.all, p)
					for list := range p.appends {
						if p.fate == committed {
							shared.acknowledged[list] = append(shared.acknowledged[list], p.name)
						}
					}
					shared.mu.Unlock()
					if p.failure != nil && apierror.CodeOf(p.failure) == apierror.AuthStale { // a refusal takes no time, so one election could use up all programs
						time.Sleep(50 * time.Millisecond)
					}
				}
			})
		}
		nemesis.Go(func() { goRound(t, c, stop) })
		clients.Wait()
		close(stop)
		nemesis.Wait()
		shared.check(t, func(text string) *answer { return eventually(t, c.Nodes[1], key, text) })
		equalDigests(t, c)
	})
}

func occurrences(list []string, name string) (n int) {
	for _, one := range list {
		if one == name {
			n++
		}
	}
	return n
}

func (s *programs) check(t *testing.T, read func(string) *answer) {
	marks, lists, fates := namesIn(read("MATCH (m:Mark) RETURN m.name")), [programLists][]string{}, map[fate]int{}
	for i := range lists {
		lists[i] = namesIn(read(fmt.Sprintf("MATCH (l:List {id: %d}) UNWIND l.names AS name RETURN name", i)))
	}
	for _, p := range s.all {
		applied := occurrences(marks, p.name)
		if fates[p.fate]++; applied > 1 || p.fate != unknown && (applied == 1) != (p.fate == committed) {
			t.Errorf("%s was applied %d times, and its client saw %v", p.name, applied, p.failure)
		}
		if p.failure != nil && strings.Contains(p.failure.Error(), "was changed since") {
			t.Errorf("%s has a conflict with other writes: %v", p.name, p.failure)
		}
		for i, list := range lists {
			if got := occurrences(list, p.name); got != applied*p.appends[i] {
				t.Errorf("list %d has %s %d times, want %d", i, p.name, got, applied*p.appends[i])
			}
			seen := p.seen[i]
			if n := len(seen); n > len(list) || !slices.Equal(seen, list[:n]) || n > 0 && n < len(list) && list[n] == seen[n-1] {
				t.Errorf("%s has read a state of list %d that was never committed: %v", p.name, i, seen)
			}
			if at := slices.IndexFunc(p.floor[i], func(name string) bool { return !slices.Contains(seen, name) }); at >= 0 {
				t.Errorf("%s has read list %d without %s, which was acknowledged before", p.name, i, p.floor[i][at])
			}
		}
	}
	checkOneOrder(t, lists[:])
	for _, text := range []string{
		"MATCH (k:Key) WITH k.id AS id, count(*) AS n WHERE n > 1 RETURN id",
		"MATCH (l:Loose) WITH l.id AS id, count(*) AS n WHERE n > 1 RETURN id",
		"MATCH (l)-[:HAS]->(c) WITH l, c.id AS id, count(*) AS n WHERE n > 1 RETURN id",
		"MATCH (a)-[r:TO]->(b) WHERE NOT (a:Key AND b:Key) RETURN r",
	} {
		if got := read(text).text(); got != "" {
			t.Errorf("%s: got %s", text, got)
		}
	}
	if t.Logf("committed, refused, rolled back, unknown: %v", fates); fates[committed] < len(s.all)/3 {
		t.Errorf("only %d of %d programs were committed", fates[committed], len(s.all))
	}
}

// checkOneOrder checks that there was no dirty write: the writers of all lists fit one order.
func checkOneOrder(t *testing.T, lists [][]string) {
	for {
		free := slices.IndexFunc(lists, func(list []string) bool {
			return len(list) > 0 && !slices.ContainsFunc(lists, func(other []string) bool { return slices.Index(other, list[0]) > 0 })
		})
		if free < 0 {
			break
		}
		name := lists[free][0]
		for i := range lists {
			for len(lists[i]) > 0 && lists[i][0] == name {
				lists[i] = lists[i][1:]
			}
			if slices.Contains(lists[i], name) {
				t.Errorf("another write lies between two of %s to list %d", name, i)
			}
		}
	}
	if rest := slices.Concat(lists...); len(rest) > 0 {
		t.Errorf("the lists have their writers in different orders: %v", lists)
	}
}
