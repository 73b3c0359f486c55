package api_test

import (
	"fmt"
	"log/slog"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/raft/reserve"
)

// httpProbe asks one node over HTTP.
type httpProbe struct {
	*testing.T
	server *rest.Server
}

// want matches "STATUS STALE BODY" of an answer against a pattern.
func (d httpProbe) want(key, request, body, pattern string) string {
	d.Helper()
	method, path, _ := strings.Cut(request, " ")
	r, w := httptest.NewRequest(method, path, strings.NewReader(body)), httptest.NewRecorder()
	r.Header.Set("Authorization", "Bearer "+key)
	r.Header.Set("Content-Type", "application/json")
	d.server.Handler().ServeHTTP(w, r)
	got := fmt.Sprintf("%d %s %s", w.Code, w.Header().Get("X-Nexus-Stale"), w.Body)
	if !regexp.MustCompile("(?s)" + pattern).MatchString(got) {
		d.Errorf("%s %s: got %.2000s, want %s", request, body, got, pattern)
	}
	return got
}

// TestOutage_IsSeenAtEachStep runs in virtual time.
func TestOutage_IsSeenAtEachStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log apitest.Logged
		network := &apitest.Network{}
		c := apitest.StartWith(t, 3, apitest.Options{Network: network, Control: apitest.StartHubOn(t, network).Settings(nil), Logger: slog.New(slog.NewTextHandler(&log, nil))})
		time.Sleep(time.Second) // for the first pull
		_, ann := c.Tenant(t, "ann")
		leader, follower, operator := c.Leader(t), c.Follower(t), c.OperatorKey
		d, create := httpProbe{t, leader.HTTP}, `{"query":"CREATE (:A)"}`
		d.want(ann, "POST /cypher", create, `^200`)
		time.Sleep(3 * time.Second)
		d.want(operator, "GET /cluster/status", "", `^200  .*"3 of 3 voters, tolerates 1 failure".*"certificate_days_left":36`)
		d.want(operator, "GET /cluster/doctor", "", `("recount","node":"n.","result":"ok","why":"1 database with [1-9].*){3}"digests","result":"ok"`)
		checkManual(t, d.want(operator, "GET /metrics", "", `nexus_cluster_failures_tolerated 1.*nexus_raft_commit_seconds_count [1-9]`))

		follower.SetDisk(t, reserve.Low)
		time.Sleep(2 * time.Second)
		d.want(ann, "POST /cypher", create, `^503.*disk: node `+follower.Name)
		d.want(ann, "POST /cypher", `{"query":"MATCH (a) DELETE a"}`, `^200.*"nodes_deleted":1`)
		follower.SetDisk(t, reserve.OK)
		time.Sleep(2 * time.Second)

		release := follower.Gate.Hold() // once its queue is full it stops replicating, but answers heartbeats
		for range 200 {
			d.want(ann, "POST /cypher", create, `^200`)
			synctest.Wait()
		}
		time.Sleep(4 * time.Second)
		d.want(operator, "GET /cluster/status", "", `2 of 3: another loss stops writes","next":"`+follower.Name+` responds but has not replicated.*"failures_tolerated":0`)
		release()

		c.Links.Isolate(leader.Name)
		time.Sleep(12 * time.Second)
		d.checkStale(operator, ann)
		if log.Count("level=ERROR", "quorum is lost") != 1 || log.Count("the cluster is healthy") == 0 {
			t.Errorf("the log does not tell the outage once:\n%s", &log)
		}
	})
}

func (d httpProbe) checkStale(operator, tenant string) {
	d.want(operator, "GET /cluster/status", "", `^200 true .*"down".*nexus cluster recover.*"stale":true`)
	d.want(operator, "GET /cluster/doctor", "", `^200 true .*"quorum","result":"failure"`)
	d.want(operator, "GET /metrics", "", `^200 true .*\nnexus_cluster_quorum 0.*\nnexus_stale 1`)
	d.want(operator, "GET /health", "", `^200 true .*"stale":true`)
	d.want(operator, "GET /ready", "", `^503 true .*no leader`)
	d.want(operator, "GET /admin/audit", "", `^200 true .*cypher.write.*"stale":true`)
	for _, request := range []string{"GET /admin/keys", "POST /cluster/leader", "POST /cluster/status", "GET /nowhere"} {
		d.want(operator, request, "", `^503  .*AUTH_STALE`)
	}
	for _, request := range []string{"GET /audit", "GET /stats", "GET /health", "GET /metrics"} {
		d.want(tenant, request, "", `^503  .*AUTH_STALE`)
	}
	d.want("no key", "GET /health", "", `^401`)
}

// checkManual compares the manual's alerts, dashboard and runbooks with what a node serves.
func checkManual(t *testing.T, served string) {
	read := func(name string) string {
		text, err := os.ReadFile("../docs/observability/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	each := func(pattern, text, in, form string) {
		found := regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1)
		for _, name := range found {
			if !regexp.MustCompile(fmt.Sprintf(form, name[1])).MatchString(in) {
				t.Errorf("%s has no counterpart %s", name[0], form)
			}
		}
		if len(found) == 0 {
			t.Errorf("nothing matches %s", pattern)
		}
	}
	alerts, runbooks := read("alerts.yml"), read("RUNBOOKS.md")
	each(`(nexus_\w+)`, alerts+read("dashboard.json"), served, `\n%s[ {]`)
	each(`# TYPE (nexus_\w+)`, served, read("../reference/metrics.md"), `%s\b`)
	each(`alert: (\w+)`, alerts, runbooks, `## %s\n`)
	each(`## (\w+)`, runbooks, alerts, `(?i)RUNBOOKS.md#%s\n`)
}
