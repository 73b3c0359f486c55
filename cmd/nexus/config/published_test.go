package config

import (
	"fmt"
	"maps"
	"reflect"
	"strings"
	"testing"
)

// loadHub loads a node with a hub and TLS, and with settings given as "key=value".
func loadHub(settings ...string) (*Config, error) {
	environment := map[string]string{}
	for _, text := range append([]string{
		"data_dir=none", "node.name=n", "http.listen=127.0.0.1:1", "http.tls_cert_file=c", "http.tls_key_file=k", "peer.listen=127.0.0.1:2",
		"peer.cert_file=c", "peer.key_file=k", "peer.ca_file=a", "cluster.secret_file=s", "hivehub.url=https://hub.test", "hivehub.service_key_file=k",
	}, settings...) {
		key, value, _ := strings.Cut(text, "=")
		environment[setting{key: key}.environment()] = value
	}
	return Load("", func(name string) (string, bool) { return environment[name], true }, nil)
}

func TestContract_RefusesSettingsWithoutEffectByName(t *testing.T) {
	const published = "hivehub.contract=published"
	for want, settings := range map[string][]string{
		"hivehub.gateway_secret_file requires hivehub.contract": {"hivehub.gateway_secret_file=g"},
		"hivehub.validate_keys requires hivehub.contract":       {"hivehub.contract=extended", "hivehub.validate_keys=true"},
		"hivehub.rate requires hivehub.contract":                {"hivehub.rate=10"},
		"hivehub.contract requires hivehub.url":                 {published, "hivehub.url=", "hivehub.service_key_file="},
		"hivehub.events_secret_file requires":                   {published, "hivehub.events_secret_file=e"},
		"counts only over TLS":                                  {published, "hivehub.gateway_secret_file=g", "http.tls_cert_file=", "http.tls_key_file="},
		"requires hivehub.gateway_name":                         {published, "hivehub.gateway_ca_file=a"},
		"hivehub.key_lifetime requires":                         {published, "hivehub.key_lifetime=1m"},
		"hivehub.usage_every requires":                          {published, "hivehub.usage_every=1m"},
		"hivehub.allow requires":                                {published, "hivehub.allow=none"},
		`"key.write" is not a permission of tenants`:            {published, "hivehub.allow=cypher.read,k1=key.write"},
		"must name its user":                                    {published, "hivehub.usage_fields=nodes=n"},
		`not a valid plan name`:                                 {published, "hivehub.plan=a/b"},
	} {
		if _, err := loadHub(settings...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: got %v, want %q", settings, err, want)
		}
	}
}

func TestContract_InvitationsCarryItsSettings(t *testing.T) {
	extended, err := loadHub()
	if err != nil || len(extended.SharedChanges()) != 1 {
		t.Fatalf("an invitation has %v (%v), want only the URL, which an earlier release can read", extended.SharedChanges(), err)
	}
	c, err := loadHub("hivehub.contract=published", "hivehub.poll=10s", "hivehub.rate=3", "hivehub.validate_keys=true", "hivehub.allow=tx,k1=none,cypher.read",
		"hivehub.report_usage=true", "hivehub.usage_fields=user_id=?u,nodes=n", "hivehub.limits_route=quota", "hivehub.plan=pro")
	if err != nil {
		t.Fatal(err)
	}
	var carried []string
	for key, value := range maps.All(c.SharedChanges()) {
		if list, ok := value.([]string); ok {
			value = strings.Join(list, ",")
		}
		carried = append(carried, fmt.Sprint(key, "=", value))
	}
	if invited, err := loadHub(carried...); err != nil || !reflect.DeepEqual(invited.Shared(), c.Shared()) {
		t.Errorf("%v does not give the same settings again: %v", carried, err)
	}
}
