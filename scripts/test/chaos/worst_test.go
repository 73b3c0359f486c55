//go:build system

package chaos

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	worstBudget = 256 << 20
	// worstWait is how long a quiet tenant's point read may take alongside the hostile one.
	worstWait = time.Second
	// worstLate is how long a hostile request may go on after its timeout.
	worstLate = 2 * time.Second
	// worstEvery is the pause between the quiet tenant's requests.
	worstEvery = 5 * time.Millisecond
	// worstClients is the number of clients that send texts, and worstBodies of those that send bodies of the largest
	// size.
	worstClients, worstBodies = 8, 24
	worstBody                 = 15 << 20
)

// hostileTenant is a tenant that does its worst on one plan.
type hostileTenant struct {
	cluster *cluster.Cluster
	key     *cluster.Client
	texts   []string

	mu     sync.Mutex // guards all below
	under  map[int]string
	late   time.Duration
	latest string // the outcome and text of the request that exceeded its timeout most
	ends   map[string]int
}

// TestWorst has a tenant on each plan send the worst valid requests: texts with every function, operator and clause,
// the largest bodies, responses that are not read, requests that trickle in or break off. Meanwhile another tenant's
// point reads take less than a second, no process takes more than memory.budget and 512 MiB, and none ends.
func TestWorst(t *testing.T) {
	cluster.NeedsLinux(t)
	c := cluster.New(t, cluster.Options{Env: []string{fmt.Sprintf("NEXUS_MEMORY_BUDGET=%d", worstBudget)}})
	ctx := cluster.Within(t, 30*time.Minute)
	quiet := tenant(t, ctx, c, "quiet")
	askWithRetry(t, ctx, quiet.Client, c.Nodes[0], cluster.Query{Text: `UNWIND range(0, 999) AS i CREATE (:Person {id: i, name: 'person ' + toString(i)})`})
	askWithRetry(t, ctx, quiet.Client, c.Nodes[0], cluster.Query{Text: `CREATE INDEX FOR (p:Person) ON (p.id)`})
	for _, plan := range []struct {
		name         string
		power, items int // sizes of strings (2^power) and lists, so that some fit into the plan's memory
	}{{"free", 22, 400_000}, {"pro", 24, 1_500_000}, {"enterprise", 26, 4_000_000}, {"unlimited", 26, 4_000_000}} {
		hostile, err := c.TenantOn(ctx, "worst-"+plan.name, plan.name, nil)
		if err != nil {
			t.Fatal(err)
		}
		w := &hostileTenant{cluster: c, key: hostile.Client, texts: worstTexts(plan.power, plan.items), under: map[int]string{}, ends: map[string]int{}}
		for _, attack := range []struct {
			name string
			run  func(ctx context.Context, client int)
			many int
		}{
			{"texts", w.ask, worstClients}, {"bodies", w.sendBody, worstBodies}, {"unread", w.ignoreResponse, cluster.Size(50, 300)},
			{"slow", w.trickle, 50}, {"disconnected", w.disconnect, worstClients},
		} {
			t.Run(plan.name+"/"+attack.name, func(t *testing.T) {
				w.runAttack(t, ctx, quiet.Client, attack.many, attack.run)
			})
		}
	}
}

// alongside runs an attack for a while, and checks the quiet tenant's reads, the processes' memory and the hostile
// requests' timeouts.
func (w *hostileTenant) runAttack(t *testing.T, ctx context.Context, quiet *cluster.Client, many int, run func(ctx context.Context, client int)) {
	attacked, stop := context.WithTimeout(ctx, time.Duration(cluster.Size(2, 20))*time.Second)
	defer stop()
	w.late, w.latest, w.ends = 0, "", map[string]int{}
	var group sync.WaitGroup
	for client := range many {
		group.Go(func() {
			for attacked.Err() == nil {
				run(attacked, client)
			}
		})
	}
	longest, most, asked, blamed := time.Duration(0), uint64(0), 0, ""
	for ; attacked.Err() == nil; asked++ {
		began, n := time.Now(), w.cluster.Nodes[asked%len(w.cluster.Nodes)]
		_, err := runQuery(ctx, quiet, n, cluster.Query{Text: `MATCH (p:Person {id: $id}) RETURN p.name`, Parameters: map[string]any{"id": asked % 1000}})
		if err != nil {
			t.Errorf("a point read of the quiet tenant failed: %v; running alongside it: %s", err, w.underWay())
		}
		if took := time.Since(began); took > longest {
			longest, blamed = took, w.underWay()
		}
		most = max(most, rss(t, w.cluster))
		select {
		case <-time.After(worstEvery):
		case <-attacked.Done():
		}
	}
	group.Wait()
	t.Logf("%d point reads, the longest took %v; at most %d MiB in a process; responses %v; at most %v beyond the timeout", asked, longest, most>>20, w.ends, w.late)
	if longest > worstWait && cluster.Full() { // quick runs share the machine with other tests
		t.Errorf("a point read of the quiet tenant took %v, want at most %v; running alongside it: %s", longest, worstWait, blamed)
	}
	if most > worstBudget+residencyBeyond {
		t.Errorf("a process took %d MiB, want at most %d", most>>20, (worstBudget+residencyBeyond)>>20)
	}
	if w.late > worstLate && cluster.Full() {
		t.Errorf("a request ended %v after its timeout, want at most %v: %s", w.late, worstLate, w.latest)
	}
	for _, n := range w.cluster.Nodes {
		if n.State() != cluster.Up {
			t.Fatalf("%s ended: %v", n.Name, n.Died())
		}
	}
}

func (w *hostileTenant) underWay() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	var all []string
	for _, text := range w.under {
		all = append(all, text)
	}
	return strings.Join(all, "\n")
}

// ask sends one of the texts, a different one for each client, to the nodes in turn.
func (w *hostileTenant) ask(ctx context.Context, client int) {
	const span = time.Second
	w.mu.Lock()
	next := len(w.ends)
	for _, count := range w.ends {
		next += count
	}
	text := w.texts[(next*7919+client)%len(w.texts)]
	w.under[client] = text[max(0, len(text)-150):]
	w.mu.Unlock()
	began := time.Now()
	answer, _, err := w.key.Cypher(context.WithoutCancel(ctx), w.cluster.Nodes[(client+next)%len(w.cluster.Nodes)], cluster.Query{Text: text, TimeoutMs: int(span / time.Millisecond)})
	late, end := time.Since(began)-span, "no response"
	if err == nil && answer.Problem != nil {
		end = strings.TrimSpace(answer.Problem.Code + " " + answer.Problem.Quota)
	} else if err == nil {
		end = "success"
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.under, client)
	w.ends[end]++
	if end == "INTERNAL" {
		w.ends[text+": "+answer.Problem.Detail]++
	}
	if late > w.late {
		w.late, w.latest = late, end+" for "+text
	}
}

// bodies are the largest accepted request bodies, in expensive shapes.
var bodies = sync.OnceValue(func() (all [][]byte) {
	fill := func(head, part, tail string) []byte {
		count := (worstBody - len(head) - len(tail)) / len(part)
		return []byte(head + strings.Repeat(part, count) + tail)
	}
	const parameters, end = `{"query":"UNWIND $p AS x RETURN count(x) AS n","params":{"p":`, `}}`
	const writes = `{"query":"CREATE (n:Body) SET n.p = size($p) RETURN $p","params":{"p":`
	deep := strings.Repeat("[", 150) + strings.Repeat("]", 150) + ","
	for _, head := range []string{parameters, writes} {
		all = append(all, fill(head+"[", "{},", "1]"+end), fill(head+"[", "[],", "1]"+end), fill(head+"[", "1,", "1]"+end),
			fill(head+`"`, "x", `"`+end), fill(head+`"`, `\u0001`, `"`+end), fill(head+"[", deep, "1]"+end), fill(head+"[", `{"a":{"b":[0]}},`, "1]"+end))
	}
	return all
})

// sendBody sends a whole body and reads the response.
func (w *hostileTenant) sendBody(ctx context.Context, client int) {
	all := bodies()
	w.exchange(ctx, client, bytes.NewReader(all[client%len(all)]), len(all[client%len(all)]), func(conn net.Conn) { _, _ = io.Copy(io.Discard, conn) })
}

// ignoreResponse requests a long response and does not read it.
func (w *hostileTenant) ignoreResponse(ctx context.Context, client int) {
	body := `{"query":"UNWIND range(1, 5000) AS i RETURN i, reduce(s = 'x', j IN range(1, 11) | s + s) AS t","timeout_ms":20000}`
	if client%2 == 1 {
		body = `{"query":"CREATE (n:Deaf) WITH n UNWIND range(1, 5000) AS i RETURN i, reduce(s = 'x', j IN range(1, 11) | s + s) AS t","timeout_ms":20000}`
	}
	w.exchange(ctx, client, strings.NewReader(body), len(body), func(net.Conn) { <-ctx.Done() })
}

// trickle sends a large body a few bytes at a time.
func (w *hostileTenant) trickle(ctx context.Context, client int) {
	body := bodies()[client%len(bodies())]
	w.exchange(ctx, client, &slowReader{ctx, bytes.NewReader(body)}, len(body), func(net.Conn) {})
}

type slowReader struct {
	ctx  context.Context
	body io.Reader
}

func (s *slowReader) Read(to []byte) (int, error) {
	select {
	case <-time.After(10 * time.Millisecond):
	case <-s.ctx.Done():
		return 0, s.ctx.Err()
	}
	return s.body.Read(to[:min(len(to), 100)])
}

// disconnect closes the connection in the middle of a body or of a response.
func (w *hostileTenant) disconnect(ctx context.Context, client int) {
	if client%2 == 0 {
		body := bodies()[client%len(bodies())]
		w.exchange(ctx, client, bytes.NewReader(body[:len(body)/2]), len(body), func(net.Conn) {})
		return
	}
	body := fmt.Sprintf(`{"query":%q}`, w.texts[client*7%len(w.texts)])
	w.exchange(ctx, client, strings.NewReader(body), len(body), func(net.Conn) { time.Sleep(20 * time.Millisecond) })
}

// exchange sends a body with the given Content-Length on a new connection, then calls then.
func (w *hostileTenant) exchange(ctx context.Context, client int, body io.Reader, length int, then func(conn net.Conn)) {
	n := w.cluster.Nodes[client%len(w.cluster.Nodes)]
	conn, err := net.Dial("tcp", n.HTTP)
	if err != nil {
		return
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	fmt.Fprintf(conn, "POST /cypher HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\nConnection: close\r\n\r\n", n.HTTP, w.key.Key(), length)
	if _, err := io.Copy(conn, body); err == nil {
		then(conn)
	}
}
