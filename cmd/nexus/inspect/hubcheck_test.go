package inspect

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/hivehub/devhub"
	"github.com/hivellm/nexus/tenancy"
)

const serviceKey = "service-key-of-tests"

func TestRun_TellsTheContractsApart(t *testing.T) {
	for contract, want := range map[string]struct {
		results  []string
		settings string
		quota    string
	}{
		hivehub.ContractExtended:  {[]string{NotFound, NotFound, NotCalled, NotCalled, NotCalled, NotCalled, HubServed, HubServed}, `contract = "extended"`, "404"},
		hivehub.ContractPublished: {[]string{HubServed, HubServed, HubServed, NotCalled, NotCalled, NotCalled}, `contract = "published"`, "max_nodes 100000"},
	} {
		hub, err := devhub.Open(devhub.Options{Dir: t.TempDir(), ServiceKey: tenancy.NewSecret(serviceKey), Contract: contract})
		if err != nil {
			t.Fatal(err)
		}
		defer hub.Close()
		server := httptest.NewServer(hub)
		defer server.Close()
		request, got := httptest.NewRequest(http.MethodPost, "/dev/users", strings.NewReader(`{"plan":"pro","emails":["a@example.org"]}`)), httptest.NewRecorder()
		request.Header.Set("Authorization", "Bearer "+serviceKey)
		hub.ServeHTTP(got, request)
		var made struct{ Users []map[string]string }
		if err := json.Unmarshal(got.Body.Bytes(), &made); err != nil {
			t.Fatal(err)
		}
		client, err := hivehub.New(hivehub.Config{URL: server.URL, ServiceKey: tenancy.NewSecret(serviceKey)})
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		report := CheckHub(t.Context(), client, HubOptions{URL: server.URL, UserID: made.Users[0]["user_id"]})
		var results []string
		for _, c := range report.Calls {
			results = append(results, c.Result)
		}
		if !slices.Equal(results, want.results) || strings.Join(report.Settings[1:], "; ") != want.settings || !strings.Contains(report.Calls[0].Understood, want.quota) {
			t.Errorf("%s: got %+v", contract, report)
		}
		if report := CheckHub(t.Context(), client, HubOptions{UserID: "nobody"}); contract == hivehub.ContractPublished && len(report.Settings) > 0 {
			t.Errorf("got the settings %v without any answer about a user", report.Settings)
		}
	}
}
