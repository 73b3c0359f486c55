package devhub

import (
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
	_, narrow := r.makeKey(token, `{"name":"k","environment":"live","allowed_functions":["cypher.read"],"expires_at":"2999-01-01T00:00:00Z"}`)
	asNexus := []string{"X-Service-Name", "nexus", "Idempotency-Key", "k", "Traceparent", "00-" + strings.Repeat("1", 32) + "-" + strings.Repeat("2", 16) + "-01"}
	r.must(502, "POST", GatewayPath+"/cypher", whole, "{}")
	r.must(403, "POST", GatewayPath+"/cypher", narrow, "{}")
	if got := r.must(200, "POST", validatePath, service.Reveal(), `{"access_key":"`+narrow+`"}`, asNexus...); got["allowed_functions"] == nil || got["expires_at"] == nil {
		t.Errorf("got %v, want the key's permissions and its end", got)
	}
	r.must(400, "POST", validatePath, service.Reveal(), "{", asNexus...)
	r.must(400, "POST", "/api/internal/nexus/usage/update", service.Reveal(), "{", asNexus...)
	r.must(404, "POST", "/api/internal/nexus/usage/update", service.Reveal(), `{"user_id":"nobody"}`, asNexus...)
}
