package cli

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/types"
)

func TestTenantArgument_IsANameOrAnID(t *testing.T) {
	ids := map[string]string{"shop": "t1", "t1": "t2", "t9": "t3"}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var response any = types.Tenant{ID: strings.Split(r.URL.Path+"/", "/")[3]}
		switch name, key := r.URL.Query().Get("name"), r.Header.Get("Authorization"); {
		case key == "":
			w.WriteHeader(http.StatusUnauthorized)
			response = types.Problem{Code: types.CodeAuthenticationRequired}
		case key == "Bearer writer" && r.Method == http.MethodGet:
			w.WriteHeader(http.StatusForbidden)
			response = types.Problem{Code: types.CodeFunctionNotAllowed}
		case ids[name] != "":
			response = types.TenantList{Tenants: []types.Tenant{{ID: ids[name], Name: name}}}
		case r.URL.Path == "/admin/tenants/t9":
			w.WriteHeader(http.StatusNotFound)
			response = types.Problem{Code: types.CodeNotFound}
		case r.URL.Path == "/admin/tenants" && name == "":
			t.Error("all tenants were listed")
		}
		_ = json.NewEncoder(w).Encode(response)
	}))
	defer server.Close()
	for _, test := range []struct {
		key, argument string
		exit          int
		want          string
	}{
		{"all", "shop", 0, `"t1"`},
		{"all", "t2", 0, `"t2"`},
		{"all", "t9", 0, `"t3"`},
		{"all", "id:t1", 0, `"t1"`},
		{"all", "t1", 2, "id:t1 or id:t2"},
		{"all", "nobody", 3, `no tenant "nobody"`},
		{"writer", "t1", 0, `"t1"`},
		{"writer", "shop", 4, "FUNCTION_NOT_ALLOWED"},
		{"", "shop", 4, "NEXUS_API_KEY to an API key, or pass a file that contains one with --key-file"},
	} {
		t.Setenv(environmentKey, test.key)
		var out strings.Builder
		exit := Run(t.Context(), []string{"tenant", "suspend", test.argument, "--addr", server.URL}, io.MultiReader(), &out, &out)
		if exit != test.exit || !strings.Contains(out.String(), test.want) {
			t.Errorf("%+v: got exit code %d and %s", test, exit, &out)
		}
	}
}
