package rest_test

import (
	"bufio"
	"net/http"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
)

func TestNDJSON_SendsARowWhileTheQueryGoesOn(t *testing.T) {
	cluster := apitest.Start(t, 1)
	_, key := cluster.Tenant(t, "ann")
	body := `{"query":"UNWIND [1, 2, 3] AS i CALL apoc.util.sleep(i / 3 * 3600000) RETURN i"}`
	request, err := http.NewRequest("POST", "http://"+cluster.Nodes[0].HTTPAddress+"/cypher", strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	request.Header = http.Header{"Authorization": {"Bearer " + key}, "Accept": {mediaNDJSON}}
	response, err := (&http.Client{Timeout: apitest.Patience}).Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	for lines := bufio.NewScanner(response.Body); !strings.Contains(lines.Text(), "[2]"); {
		if !lines.Scan() {
			t.Fatalf("the second row has not arrived: %v", lines.Err())
		}
	}
}
