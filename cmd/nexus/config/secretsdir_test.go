package config

import (
	"maps"
	"regexp"
	"strings"
	"testing"
)

func loadPod(changes map[string]string) (*Config, error) {
	variables := map[string]string{
		"NEXUS_DATA_DIR": "/data", "NEXUS_NODE_NAME": "db-0", "NEXUS_HTTP_LISTEN": ":15474", "NEXUS_PEER_LISTEN": ":15476",
		"NEXUS_PEER_ADVERTISE": "db-0.peers:15476", "NEXUS_CLUSTER_SECRETS_DIR": "/secrets/", "NEXUS_CLUSTER_STATEFULSET": "db",
		"NEXUS_CLUSTER_BOOTSTRAP": "true", "NEXUS_CLUSTER_PEERS": "db-0.peers:15476,db-1.peers:15476",
	}
	maps.Copy(variables, changes)
	return Load("", func(name string) (string, bool) { text, ok := variables[name]; return text, ok }, nil)
}

func TestSecretsDir_OnlyTheFirstPeerFounds(t *testing.T) {
	for _, c := range []struct {
		changes map[string]string
		want    bool
	}{
		{nil, true},
		{map[string]string{"NEXUS_PEER_ADVERTISE": "db-1.peers:15476"}, false},
		{map[string]string{"NEXUS_CLUSTER_BOOTSTRAP": "false"}, false},
	} {
		if loaded, err := loadPod(c.changes); err != nil || loaded.Founder() != c.want {
			t.Errorf("%v: want Founder() = %t; the error is %v", c.changes, c.want, err)
		}
	}
}

func TestSecretsDir_RefusesContradictions(t *testing.T) {
	for want, changes := range map[string]map[string]string{
		"require cluster.secrets_dir":     {"NEXUS_CLUSTER_SECRETS_DIR": ""},
		"cannot be combined":              {"NEXUS_CLUSTER_TOKEN_FILE": "token"},
		"outside cluster.secrets_dir":     {"NEXUS_PEER_CA_FILE": "/secrets/ca.crt"},
		"cluster.peers or cluster.join":   {"NEXUS_CLUSTER_PEERS": ""},
		"the pod's name":                  {"NEXUS_PEER_ADVERTISE": "10.0.0.1:15476"},
		"without a port":                  {"NEXUS_CLUSTER_CERTIFICATE_NAMES": "*.example,::1,db:443"},
		`"standalone" does not allow set`: {"NEXUS_MODE": "standalone"},
	} {
		if _, err := loadPod(changes); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: got %v, want an error with %q", changes, err, want)
		}
	}
}

// Kubernetes defines NAME_PORT, NAME_PORT_80_TCP, NAME_SERVICE_HOST and others for each Service, such as nexus or nexus-http.
func TestSettings_AvoidTheVariablesOfServices(t *testing.T) {
	injected := regexp.MustCompile(`_PORT$|_PORT_\d|_SERVICE_(HOST$|PORT_)`)
	for _, s := range settings {
		if injected.MatchString(s.environment()) {
			t.Errorf("a Service could set %s", s.environment())
		}
	}
}
