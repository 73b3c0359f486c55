package devhub

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// echoNode answers with what a node would get from the gateway.
type echoNode struct{}

func (echoNode) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	fmt.Fprint(w, r.URL, r.Header[hivehub.HeaderUserID], r.Header[hivehub.HeaderAccessKeyID], r.Header[hivehub.HeaderGatewaySecret], r.Header["Authorization"])
	return w.Result(), nil
}

func TestGateway_NamesOnlyTheOwnerOfTheKey(t *testing.T) {
	const service = "service-key-of-tests"
	hub, err := Open(Options{
		Dir: t.TempDir(), ServiceKey: tenancy.NewSecret(service), Contract: hivehub.ContractPublished,
		Gateway: Gateway{Nodes: []string{"https://n1.test"}, Secret: tenancy.NewSecret("secret"), Transport: echoNode{}},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer hub.Close()
	post := func(path, key, body string) *httptest.ResponseRecorder {
		request, got := httptest.NewRequest(http.MethodPost, path, strings.NewReader(body)), httptest.NewRecorder()
		request.Header.Set("Authorization", "Bearer "+key)
		request.Header.Set(hivehub.HeaderUserID, "somebody else")
		hub.ServeHTTP(got, request)
		return got
	}
	var made struct{ Users []bulkUser }
	if err := json.Unmarshal(post("/dev/users", service, `{"plan":"free","emails":["a@example.org"]}`).Body.Bytes(), &made); err != nil {
		t.Fatal(err)
	}
	user := made.Users[0]
	if got, want := post("/gateway/cypher", user.AccessKey, "").Body.String(), fmt.Sprintf("https://n1.test/cypher [%s] [%s] [secret] []", user.UserID, user.KeyID); got != want {
		t.Errorf("the node got %s, want %s", got, want)
	}
	if got := post("/gateway/cypher", "hh_live_guessed", "").Code; got != http.StatusUnauthorized {
		t.Errorf("without a valid key: got %d, want 401", got)
	}
}
