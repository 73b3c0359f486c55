package virtual

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// The plan free.
const freeRate, freeBurst = 10, 20

// program is a kind of client. Over Bolt it has five sessions for each multiple of the rate, which never pause. Otherwise it sends that
// multiple, and takes no notice of refusals.
type program struct {
	over frontend
	// statements is the length of its transactions, or 1.
	statements int
	// writeEvery says which of its statements write; 0 for none. The others take sleepMs.
	writeEvery, sleepMs int
}

// busyTenant sends a mixture at a multiple of its rate, and notes what comes of it.
type busyTenant struct {
	*overloaded
	id      tenancy.ID
	key     string
	mixture []program
	load    int

	mu                         sync.Mutex // guards all below
	lastID                     int
	acknowledged               []int
	useful, ran, wrote, failed int
	sleptMs                    int
	// byNode counts the statements of Bolt sessions, and sessions those sessions.
	byNode, sessions [3]int
	lastSuccess      time.Time
}

func (w *overloaded) newTenant(mixture []program, load int) *busyTenant {
	account, key := w.cluster.TenantWith(w.t, tenants.Spec{Name: fmt.Sprint("load", load), Plan: "free"})
	return &busyTenant{overloaded: w, id: account.ID, key: key, mixture: mixture, load: load}
}

func (t *busyTenant) start() {
	for _, c := range t.mixture {
		count, pause := max(1, 5*t.load/len(t.mixture)), time.Duration(0)
		if c.over != overBolt {
			count = 9
			pause = time.Second * time.Duration(count*len(t.mixture)) / time.Duration(freeRate*t.load)
		}
		for i := range count {
			if c.over == overBolt {
				t.sessions[i%3]++
			}
			t.clients.Go(func() {
				time.Sleep(pause*time.Duration(i)/time.Duration(count) + time.Duration(i)*time.Millisecond)
				t.send(c, i%3, pause)
			})
		}
	}
}

// send begins work until the world's end.
func (t *busyTenant) send(c program, node int, pause time.Duration) {
	s, err := t.connect(c.over, t.cluster.Nodes[node], t.key)
	if err != nil {
		t.t.Errorf("load %d: a login over %s: %v", t.load, c.over, err)
		return
	}
	defer s.close()
	for next := time.Now(); time.Now().Before(t.ends); time.Sleep(time.Until(next)) {
		statements, ids := t.draw(c)
		succeeded, err := s.run(statements...)
		t.note(c, node, statements[:succeeded], ids, err)
		if next = next.Add(pause); err != nil && pause == 0 {
			next = time.Now().Add(100 * time.Millisecond) // virtual time stands still for a client that never pauses
		}
	}
}

func (t *busyTenant) draw(c program) (statements []string, ids []int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for range c.statements {
		if t.lastID++; c.writeEvery > 0 && t.lastID%c.writeEvery == 0 {
			statements, ids = append(statements, fmt.Sprintf("CREATE (:Item {id: %d}) RETURN 1", t.lastID)), append(ids, t.lastID)
		} else {
			statements = append(statements, fmt.Sprintf("CALL apoc.util.sleep(%d) RETURN 1", c.sleepMs))
		}
	}
	return statements, ids
}

func (t *busyTenant) note(c program, node int, ran []string, ids []int, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, statement := range ran {
		if t.ran++; writes(statement) {
			t.wrote++
		} else {
			t.sleptMs += c.sleepMs
		}
	}
	if err != nil {
		if t.failed++; !strings.Contains(strings.ToLower(err.Error()), "rate") {
			t.t.Errorf("load %d: over %s: %v", t.load, c.over, err)
		}
		return
	}
	t.acknowledged, t.useful, t.lastSuccess = append(t.acknowledged, ids...), t.useful+len(ran), time.Now()
	if c.over == overBolt {
		t.byNode[node] += len(ran)
	}
}

// usefulPerSecond counts the statements of acknowledged work.
func (t *busyTenant) usefulPerSecond() float64 {
	return float64(t.useful) / t.lastSuccess.Sub(t.began).Seconds()
}

func (t *busyTenant) check() {
	t.t.Logf("load %d: %.1f useful statements a second for %v, %d refusals, by node %v", t.load, t.usefulPerSecond(), t.lastSuccess.Sub(t.began), t.failed, t.byNode)
	if most := freeBurst + freeRate*t.lastSuccess.Sub(t.began).Seconds(); float64(t.ran) > most {
		t.t.Errorf("load %d: %d statements ran, and the limit allows %.0f", t.load, t.ran, most)
	}
	t.checkShares()
	t.checkBill()
	t.checkAudit()
	t.checkWrites()
}

func (t *busyTenant) checkShares() {
	all, sessions := t.byNode[0]+t.byNode[1]+t.byNode[2], t.sessions[0]+t.sessions[1]+t.sessions[2]
	longest := slices.MaxFunc(t.mixture, func(a, b program) int { return a.statements - b.statements }).statements
	for node, got := range t.byNode {
		if share := all * t.sessions[node] / max(1, sessions); got+longest < share/2 {
			t.t.Errorf("load %d: the sessions at node %d got %d statements, and their share is %d", t.load, node, got, share)
		}
	}
}

func (t *busyTenant) checkBill() {
	var usage types.Usage
	r := t.cluster.Leader(t.t).Do("GET", "/admin/tenants/"+t.id.String()+"/usage", t.cluster.OperatorKey, "")
	if err := json.Unmarshal(r.Body.Bytes(), &usage); err != nil {
		t.t.Fatal(err)
	}
	if got := usage.Totals; int(got.Requests) != t.ran || int(got.Writes) != t.wrote || int(got.ComputeMs) > t.sleptMs+t.ran {
		t.t.Errorf("load %d: billed %+v for %d statements with %d writes, which slept %d ms", t.load, got, t.ran, t.wrote, t.sleptMs)
	}
}

func (t *busyTenant) checkAudit() {
	lines, refusals := 0, 0
	for _, n := range t.cluster.Nodes {
		names, _ := filepath.Glob(filepath.Join(n.AuditDir(), "*.jsonl")) // the pattern is valid
		for _, name := range names {
			content, err := os.ReadFile(name)
			if err != nil {
				t.t.Fatal(err)
			}
			for line := range bytes.Lines(content) {
				var record struct {
					Tenant       string `json:"tenant_id"`
					Code, Object string
					Rows         int
				}
				if !bytes.Contains(line, []byte("RATE_LIMIT")) || json.Unmarshal(line, &record) != nil || record.Tenant != t.id.String() {
					continue
				}
				if lines++; record.Object == "more of the same" {
					refusals += record.Rows
				} else {
					refusals++
				}
			}
		}
	}
	if most := 3 * (100 + 3*int(time.Since(t.began).Seconds())); refusals != t.failed || lines > most {
		t.t.Errorf("load %d: the audit logs have %d refusals in %d lines, want %d in at most %d", t.load, refusals, lines, t.failed, most)
	}
}

func (t *busyTenant) checkWrites() {
	var result struct{ Rows [][]int }
	r := t.cluster.Leader(t.t).Do("POST", "/cypher", t.key, `{"query":"MATCH (i:Item) RETURN i.id ORDER BY i.id"}`, "Content-Type", "application/json")
	if err := json.Unmarshal(r.Body.Bytes(), &result); err != nil || r.Code != 200 {
		t.t.Fatalf("%v: %s", err, r.Body)
	}
	if slices.Sort(t.acknowledged); !slices.Equal(slices.Concat(result.Rows...), t.acknowledged) {
		t.t.Errorf("load %d: the database has %d items, and %d were acknowledged", t.load, len(result.Rows), len(t.acknowledged))
	}
}
