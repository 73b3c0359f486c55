package rest_test

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/tenancy"
)

// probe is a valid request of a route.
type probe struct {
	route rest.Route
	sample
	key string
}

func (w *world) probes() (all []probe) {
	for _, r := range rest.Routes {
		if r.Permission().Authenticator() == tenancy.ByKey && r.Path() != pathAgents {
			s := sample{path: strings.Replace(r.Path(), ":id", "1", 1)}
			if !strings.HasPrefix(r.Path(), "/admin/queries") { // their samples start a query that never ends
				s, _ = samples(w, r.Method(), r.Path())
			}
			all = append(all, probe{r, s, w.exactly(r)})
		}
	}
	return all
}

func (w *world) send(p probe, headers ...string) *httptest.ResponseRecorder {
	response := httptest.NewRecorder()
	w.server.Handler().ServeHTTP(response, apitest.Request(p.route.Method(), p.path, p.key, p.body, headers...))
	return response
}

// TestRoutes_BlameTheClientForBadInput spoils the sample of every route in each of several ways. A route need not look at what is
// spoiled, but none may take it for a fault of the server.
func TestRoutes_BlameTheClientForBadInput(t *testing.T) {
	t.Parallel()
	cluster, server := newServer(t)
	w := newWorld(t, cluster, server)
	field, parameter := regexp.MustCompile(`:("[^"]*"|\d+|true|false)`), regexp.MustCompile(`:\w+`)
	for _, p := range w.probes() {
		check := func(path, body string, headers ...string) (status int) {
			got := w.send(probe{p.route, sample{path: path, body: body}, p.key}, headers...)
			if got.Code >= 500 {
				t.Errorf("%s %s %q %q: got %d %s", p.route.Method(), path, body, headers, got.Code, got.Body)
			}
			return got.Code
		}
		// Neo4j's transactional API reports errors with 200.
		if status := check(p.path, "{"); status < 400 && strings.HasPrefix(p.body, "{") && !strings.HasPrefix(p.path, pathNeo4j) {
			t.Errorf("%s %s takes half of a JSON object with %d", p.route.Method(), p.path, status)
		}
		for _, body := range []string{"[]", `{"unknown":1}`, "\xff\x00"} {
			check(p.path, body)
		}
		for _, at := range field.FindAllStringIndex(p.body, -1) {
			for _, other := range []string{"null", "true", "-1", `""`, "[null]", "{}"} {
				check(p.path, p.body[:at[0]+1]+other+p.body[at[1]:])
			}
		}
		path, _, _ := strings.Cut(p.path, "?")
		for name := range strings.FieldsSeq("database limit cursor after since format tenant_id tenant sort force number on_error consistency external_id") {
			check(path+"?"+name+"=none", p.body)
			check(path+"?"+name+"=%00&"+name+"=-1", p.body)
		}
		for _, id := range []string{"t999", "999", "a%2Fb"} {
			check(parameter.ReplaceAllString(p.route.Path(), id), p.body)
		}
		for _, header := range [][]string{
			{"Content-Encoding", "br"}, {"Content-Type", "multipart/form-data; boundary=x"}, {"Content-Type", "text/csv; charset=none"},
			{headerIdempotencyKey, strings.Repeat("k", 1000)}, {"X-Nexus-Cell", "east"},
		} {
			check(p.path, p.body, header...)
		}
	}
}

// TestRoutes_WithoutAMajority: a node that is cut off answers from its own state or asks for a retry, and changes nothing.
func TestRoutes_WithoutAMajority(t *testing.T) {
	for name, choose := range map[string]func(*apitest.Cluster, testing.TB) *apitest.Node{"leader": (*apitest.Cluster).Leader, "follower": (*apitest.Cluster).Follower} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cluster := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}, MaxStaleness: time.Hour})
				n := choose(cluster, t)
				w := newWorld(t, cluster, n.HTTP)
				probes := w.probes()
				time.Sleep(time.Second)
				cluster.Links.Isolate(n.Name)
				applied, unavailable := n.Machine.Applied(), 0
				for _, p := range probes {
					switch got := w.send(p); {
					case got.Code == http.StatusServiceUnavailable || strings.Contains(got.Body.String(), string(apierror.UnknownOutcome)):
						unavailable++
					case got.Code >= 500:
						t.Errorf("%s %s: got %d %s", p.route.Method(), p.path, got.Code, got.Body)
					}
				}
				if unavailable < len(probes)/2 || n.Machine.Applied() != applied {
					t.Errorf("%d of %d routes were unavailable, and the log went from %d to %d", unavailable, len(probes), applied, n.Machine.Applied())
				}
			})
		})
	}
}
