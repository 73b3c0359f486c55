package config

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/spf13/pflag"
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
		"hivehub.gateway_secret_file requires":       {"hivehub.contract=extended", "hivehub.gateway_secret_file=g"},
		"hivehub.rate requires":                      {"hivehub.events_secret_file=e", "hivehub.rate=10"},
		"hivehub.report_usage requires":              {"hivehub.url=", "hivehub.service_key_file=", "hivehub.report_usage=false"},
		"hivehub.contract requires hivehub.url":      {published, "hivehub.url=", "hivehub.service_key_file="},
		"hivehub.events_secret_file requires":        {published, "hivehub.events_secret_file=e"},
		"counts only over TLS":                       {published, "hivehub.gateway_secret_file=g", "http.tls_cert_file=", "http.tls_key_file="},
		"requires hivehub.gateway_name":              {published, "hivehub.gateway_ca_file=a"},
		`"key.write" is not a permission of tenants`: {published, "hivehub.allow=cypher.read,k1=key.write"},
		`not a valid plan name`:                      {published, "hivehub.plan=a/b"},
	} {
		if _, err := loadHub(settings...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: got %v, want %q", settings, err, want)
		}
	}
}

func TestContract_InvitationsCarryItsSettings(t *testing.T) {
	for _, settings := range [][]string{
		{},
		{"hivehub.contract=extended", "hivehub.poll=60s"},
		{"hivehub.poll=10s", "hivehub.timeout=2s"},
		{"hivehub.contract=published", "hivehub.poll=10s", "hivehub.rate=3", "hivehub.allow=tx,k1=none,cypher.read", "hivehub.report_usage=false", "hivehub.plan=pro"},
	} {
		checkInvitation(t, settings)
	}
}

func checkInvitation(t *testing.T, settings []string) {
	c, err := loadHub(settings...)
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

func TestContract_RemovedSettingsNameTheUpgradeStep(t *testing.T) {
	for _, key := range RemovedSettings {
		line := []byte(key + " = true\n")
		file := filepath.Join(t.TempDir(), "nexus.toml")
		if err := errors.Join(os.WriteFile(file, line, 0o600), os.WriteFile(filepath.Join(filepath.Dir(file), sharedFile), line, 0o600)); err != nil {
			t.Fatal(err)
		}
		flags := pflag.NewFlagSet("", pflag.ContinueOnError)
		Flags(flags)
		if err := flags.Parse([]string{"--" + key + "=true"}); err != nil {
			t.Fatal(err)
		}
		nothing := func(string) (string, bool) { return "", false }
		_, inFile := Load(file, nothing, nil)
		_, inFlag := Load("", nothing, flags)
		_, inEnvironment := loadHub(key + "=true")
		for _, err := range []error{inFile, inFlag, inEnvironment} {
			if text := fmt.Sprint(err); !strings.Contains(text, key) || !strings.Contains(text, "nexus key create") {
				t.Errorf("%s: got %v, want the upgrade step", key, err)
			}
		}
		if _, err := loadHub("data_dir=" + filepath.Dir(file)); err != nil {
			t.Errorf("%s in the file of an invitation: %v", key, err)
		}
	}
}
