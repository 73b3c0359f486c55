package api_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/loadcsv"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/tenancy"
)

// upload returns the uploads of one file.
func upload(url string, content io.Reader) loadcsv.Uploads {
	return func() (string, io.Reader, error) {
		next := content
		if content = nil; next == nil {
			return "", nil, io.EOF
		}
		return url, next, nil
	}
}

func TestLoadCSV_FilesComeFromTheNodeThatWasAsked(t *testing.T) {
	t.Parallel()
	var downloads atomic.Int32
	asked, proceed := make(chan struct{}), make(chan struct{})
	host := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if downloads.Add(1); r.URL.Path == "/slow" {
			asked <- struct{}{}
			<-proceed
		}
		fmt.Fprint(w, "1\n2\n3\n")
	}))
	defer host.Close()
	dir := t.TempDir()
	c := apitest.StartWith(t, 3, apitest.Options{TimeoutFactor: 4, Configure: func(node string, c *api.Config) {
		c.Files = loadcsv.Settings{Dir: filepath.Join(dir, node), Hosts: []string{host.URL}, TempDir: dir}
	}})
	account, key := c.Tenant(t, "ann")
	leader, follower := c.Leader(t), c.Follower(t)
	own := filepath.Join(dir, follower.Name, account.ID.String())
	if err := os.MkdirAll(own, 0o700); err != nil || os.WriteFile(own+"/a.csv", []byte("a\nb\n"), 0o600) != nil {
		t.Fatal("cannot write the file")
	}
	const create = "LOAD CSV FROM 'file:///a.csv' AS r CREATE (:A) RETURN count(*)"
	if got := must(t, follower, key, create).text(); got != "[2]" {
		t.Errorf("through a follower: got %s", got)
	}
	if _, err := askAs(leader, apitest.Authenticate(t, leader, key), statement.Request{Query: create}); code(err) != apierror.QuerySemantic {
		t.Errorf("on the leader, which has no such file: got %v", err)
	}
	leaking, sent := statement.Request{Query: "LOAD CSV FROM 'file:///s' AS r LOAD CSV FROM '" + host.URL + "/?v=' + r[0] AS x RETURN x"}, false
	leaking.Uploads = func() (string, io.Reader, error) {
		if sent {
			return "", nil, io.EOF
		}
		sent = true
		return "file:///s", strings.NewReader("secret\n"), nil
	}
	if _, err := askAs(follower, apitest.Authenticate(t, follower, key), leaking); code(err) != apierror.QuerySemantic || downloads.Load() != 0 {
		t.Errorf("a URL with the content of an uploaded file: got %v after %d downloads", err, downloads.Load())
	}
	missing := statement.Request{Query: "UNWIND ['a', 'b'] AS name LOAD CSV FROM 'file:///' + name + '.csv' AS r CREATE (:A)"}
	if _, err := askAs(follower, apitest.Authenticate(t, follower, key), missing); code(err) != apierror.QuerySemantic || !strings.Contains(err.Error(), "b.csv") {
		t.Errorf("a file that the leader asks the follower for in vain: got %v", err)
	}

	held := connection{t, follower, key}.hold(transaction.TxSpec{})
	held.mustRun("LOAD CSV FROM 'file:///a.csv' AS r RETURN count(*)", "[2]")
	held.mustRun(create, "[2]")
	held.mustCommit()

	p, out := apitest.Authenticate(t, follower, key), &answer{}
	open, err := follower.Service.Transactions().Begin(t.Context(), p, transaction.TxSpec{})
	if err == nil {
		_, err = follower.Service.Transactions().Cypher(t.Context(), open.ID, statement.Request{Principal: p, Query: create, Uploads: upload("file:///a.csv", strings.NewReader("x"))}, out)
	}
	if err != nil || out.text() != "[1]" || follower.Service.Transactions().Rollback(t.Context(), p, open.ID) != nil {
		t.Errorf("an upload in a transaction: got %s, %v", out.text(), err)
	}

	// A URL from the graph is found in the write queue, which must go on with other writes during the download.
	must(t, follower, key, "CREATE (:Source {url: '"+host.URL+"/slow'})")
	for _, text := range []string{
		"MATCH (s:Source) CREATE (:Once) WITH s LOAD CSV FROM s.url AS r CREATE (:B) RETURN count(*)",
		"MATCH (s:Source) CALL (s) { CREATE (:Once) WITH s LOAD CSV FROM s.url AS r CREATE (:B) RETURN r } IN TRANSACTIONS RETURN count(*)",
	} {
		result := make(chan string, 1)
		go func() {
			out, err := askAs(follower, p, statement.Request{Query: text})
			result <- fmt.Sprint(out.text(), err)
		}()
		select {
		case <-asked:
		case got := <-result:
			t.Fatalf("%s: got %s before the download", text, got)
		}
		_, err := ask(leader, key, statement.Request{Query: "CREATE (:Meanwhile)"})
		proceed <- struct{}{}
		if got := <-result; got != "[3]<nil>" || err != nil {
			t.Errorf("%s: got %s; the write beside it: %v", text, got, err)
		}
	}
	if got := must(t, follower, key, "RETURN COUNT { (:Once) }, COUNT { (:A) }").text(); got != "[2,4]" || downloads.Load() != 2 {
		t.Errorf("got %s after %d downloads, want each write and each download once", got, downloads.Load())
	}

	operator := c.Operator(t, leader)
	reading, _ := tenancy.OnlyPermissions("cypher.read")
	plain, err := leader.Service.Components().Keys.Create(t.Context(), operator, keys.Spec{Tenant: account.ID.String(), Name: "plain", Permissions: reading})
	if err != nil {
		t.Fatal(err)
	}
	reader, read := apitest.Authenticate(t, follower, plain.Text), statement.Request{Query: "LOAD CSV FROM 'file:///a.csv' AS r RETURN r"}
	if _, err := askAs(follower, reader, read); code(err) != apierror.FunctionNotAllowed {
		t.Errorf("without data.import: got %v", err)
	}
	read.Uploads = upload("file:///a.csv", strings.NewReader("own"))
	if out, err := askAs(follower, reader, read); err != nil || out.text() != `[["own"]]` {
		t.Errorf("an upload without data.import: got %s, %v", out.text(), err)
	}

	// The leader changes during a download: the next one gets the same copy.
	moved := make(chan error, 1)
	go func() {
		<-asked
		defer close(proceed)
		moved <- leader.Service.TransferLeadership(t.Context(), operator, "")
	}()
	got := must(t, follower, key, "MATCH (s:Source) LOAD CSV FROM s.url AS r CREATE (:Moved) RETURN count(*)").text()
	if err := <-moved; err != nil || got != "[3]" || downloads.Load() != 3 || must(t, follower, key, "RETURN COUNT { (:Moved) }").text() != "[3]" {
		t.Errorf("got %s after %d downloads (%v), want one more, and each row once", got, downloads.Load(), err)
	}
}

// slowReader takes virtual time for its end.
type slowReader struct{ takes time.Duration }

func (r slowReader) Read([]byte) (int, error) {
	time.Sleep(r.takes)
	return 0, io.EOF
}

func TestLoadCSV_TimeAndPriceFollowTheFiles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}, Configure: func(_ string, c *api.Config) { c.Files.Timeout = 4 * time.Second }})
		leader, follower := c.Leader(t), c.Follower(t)
		account, key := c.Tenant(t, "ann")
		account.Limits.MaxQueryMs = tenancy.LimitOf(1000)
		if _, err := leader.Service.Components().Tenants.Update(t.Context(), c.Operator(t, leader), tenants.Change{ID: account.ID.String(), Limits: &account.Limits}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second) // the follower learns of it
		const batches = "LOAD CSV FROM 'f:' AS r WITH r LIMIT 3 CALL (r) { CALL apoc.util.sleep(500) CREATE () } IN TRANSACTIONS OF 1 ROW"
		for name, one := range map[string]struct {
			query         string
			rows          int
			wait, timeout time.Duration
			want          apierror.Code
			units         uint64
		}{
			"a slow upload":          {"LOAD CSV FROM 'f:' AS r CREATE ()", 1, 2 * time.Second, 0, "", 1},
			"with its own limit":     {"LOAD CSV FROM 'f:' AS r CREATE ()", 1, 2 * time.Second, time.Second, apierror.QueryLimitExceeded, 1},
			"too slow an upload":     {"LOAD CSV FROM 'f:' AS r CREATE ()", 1, 5 * time.Second, 0, apierror.QueryLimitExceeded, 1},
			"batches of a small one": {batches, 3, 0, 0, apierror.QueryLimitExceeded, 1},
			"batches of a large one": {batches, 2<<20 + 1, 0, 0, "", 2},
		} {
			var charge admission.Charge
			content := io.MultiReader(strings.NewReader(strings.Repeat("x\n", one.rows)), slowReader{one.wait})
			_, err := askAs(follower, apitest.Authenticate(t, follower, key), statement.Request{Query: one.query, Timeout: one.timeout, Uploads: upload("f:", content), Charge: &charge})
			if code(err) != one.want || charge.Cost() != (admission.Cost{Requests: one.units, Writes: one.units}) {
				t.Errorf("%s: got %v for %+v, want %q for %d", name, err, charge.Cost(), one.want, one.units)
			}
		}
	})
}
