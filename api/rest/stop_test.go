package rest_test

import (
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/scripts/test/bubble"
)

func TestStop_AnswersEveryRequest(t *testing.T) {
	for name, outlasting := range map[string]string{"own tenant": "DRAINING", "tenant of another cell": "UNKNOWN_OUTCOME"} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				network := &apitest.Network{}
				cluster := apitest.StartWith(t, 1, apitest.Options{Network: network})
				node := cluster.Nodes[0]
				account, key := cluster.Tenant(t, "acme")
				if name != "own tenant" {
					owner := cluster.AddCell(t, 1, "east").Nodes[0]
					if r := node.Do("POST", "/admin/tenants/"+account.ID.String()+"/move", cluster.OperatorKey, `{"to":"east"}`); r.Code != http.StatusAccepted {
						t.Fatalf("the move: got %d %s", r.Code, r.Body)
					}
					apitest.Authenticate(t, owner, key)
				}
				transport := &http.Transport{DialContext: network.Dial, DisableKeepAlives: true}
				ask := func(query, want string) {
					request, _ := http.NewRequest("POST", "http://"+node.HTTPAddress+"/cypher", strings.NewReader(`{"query": "`+query+`"}`))
					request.Header = http.Header{"Authorization": {"Bearer " + key}, "Content-Type": {"application/json"}}
					response, err := transport.RoundTrip(request)
					if err != nil {
						t.Errorf("%s: %v", query, err)
						return
					}
					defer response.Body.Close()
					if got, err := io.ReadAll(response.Body); !strings.Contains(string(got), want) {
						t.Errorf("%s: got %s and error %v, want %s", query, got, err, want)
					}
				}
				ask("CREATE () RETURN 1", "[[1]]")
				var requests sync.WaitGroup
				requests.Go(func() { ask("CALL apoc.util.sleep(2000) RETURN 2", "[[2]]") })
				requests.Go(func() { ask("CALL apoc.util.sleep(25000) RETURN 3", outlasting) })
				<-time.After(100 * time.Millisecond)
				node.Terminate(t)
				requests.Wait()
			})
		})
	}
}
