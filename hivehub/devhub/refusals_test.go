package devhub

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

func TestOpen_NamesOptionsThatCannotWork(t *testing.T) {
	secret := tenancy.NewSecret("a-secret-that-is-long-enough-for-all")
	for want, change := range map[string]func(*Options){
		"the contract must be":            func(o *Options) { o.Contract = "other" },
		"requires the published contract": func(o *Options) { o.Gateway.Nodes = []string{"https://node.test"} },
		"must be https": func(o *Options) {
			o.Contract, o.Gateway.Secret, o.Gateway.Nodes = hivehub.ContractPublished, secret, []string{"http://node.test"}
		},
	} {
		options := Options{Dir: t.TempDir(), ServiceKey: secret}
		change(&options)
		if _, err := Open(options); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestPublished_RefusesWhatItCannotPassOn(t *testing.T) {
	var service tenancy.Secret
	r := newRig(t, func(o *Options) {
		service, o.Contract = o.ServiceKey, hivehub.ContractPublished
		o.Gateway.Secret, o.Gateway.Nodes, o.Gateway.Transport = o.ServiceKey, []string{"https://node.test"}, unreachable{}
	})
	_, token := r.register("ann@example.org")
	_, whole := r.makeKey(token, `{"name":"k","environment":"live"}`)
	r.must(400, "POST", "/v1/access-keys", token, `{"name":"k","environment":"live","allowed_functions":["cypher.read"]}`)
	r.must(502, "POST", GatewayPath+"/cypher", whole, "{}")

	const keys, usage = "/api/internal/access-keys", "/api/internal/nexus/users/nobody/usage"
	asSDK := []string{hivehub.HeaderServiceKey, service.Reveal()}
	generated := r.must(200, "POST", keys+"/generate", "", `{"service":"nexus","name":"k","permissions":["read"]}`, asSDK...)
	r.must(403, "POST", GatewayPath+"/cypher", generated["access_key"].(string), "{}")
	r.must(401, "GET", keys, service.Reveal(), "")
	r.must(400, "GET", keys+"?service=other", "", "", asSDK...)
	r.must(400, "POST", keys+"/generate", "", `{"service":"nexus","name":"k","permissions":["Read"]}`, asSDK...)
	r.must(400, "POST", keys+"/generate", "", `{"service":"nexus","name":"k"}`, asSDK...)
	r.must(404, "DELETE", keys+"/none", "", "", asSDK...)
	r.must(400, "PUT", usage, "", `{"nodes_created":1}`, asSDK...)
	r.must(404, "PUT", usage, "", `{"nodes_created":1,"relationships_created":0,"storage_bytes":0,"credits_used":0}`, asSDK...)
}

func TestStoredContract_IsThatOfTheLastStart(t *testing.T) {
	dir := t.TempDir()
	want := func(want string) {
		t.Helper()
		if got, err := StoredContract(dir); got != want || err != nil {
			t.Errorf("got %q and %v, want %q", got, err, want)
		}
	}
	want("")
	hub, err := Open(Options{Dir: dir, ServiceKey: tenancy.NewSecret("a-key-that-is-long-enough"), Contract: hivehub.ContractPublished})
	if err != nil {
		t.Fatal(err)
	}
	want(hivehub.ContractPublished)
	if err := errors.Join(hub.Close(), os.Remove(filepath.Join(dir, contractFile))); err != nil {
		t.Fatal(err)
	}
	want(hivehub.ContractExtended)
}
