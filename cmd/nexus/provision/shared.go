package provision

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"
)

// Files that an invitation may add to a node's folder.
const (
	// FileShared has the cluster's settings on a node whose configuration was not written by the invitation.
	FileShared        = "cluster.toml"
	fileHubKey        = "hub.key"
	fileHubEvents     = "hub-events.secret"
	fileGatewaySecret = "hub-gateway.secret"
	fileGatewayCA     = "hub-gateway-ca.crt"
	sharedEntry       = "shared settings" // in an invitation; an earlier release ignores it
	sharedPurpose     = "nexus shared settings"
	comparePurpose    = "nexus compared secret "
)

// Shared holds the settings that must be equal on all nodes. It must not be printed.
type Shared struct {
	// Values are by key, such as "hivehub.url": strings, bools and lists of strings.
	Values map[string]any `json:"values"`
	// ServiceKey and EventsSecret are the hub's secrets, "" for none.
	ServiceKey   string `json:"service_key"`
	EventsSecret string `json:"events_secret"`
	// GatewaySecret and GatewayCA, in PEM, prove the hub's gateway; "" for none.
	GatewaySecret string `json:"gateway_secret,omitempty"`
	GatewayCA     string `json:"gateway_ca,omitempty"`
	// Files has the contents of the other secrets, by the file names that Values gives them.
	Files map[string]string `json:"files,omitempty"`
	// BinaryFiles has those that are not UTF-8, which a string in JSON cannot hold.
	BinaryFiles map[string][]byte `json:"binary_files,omitempty"`
}

// AddFile adds the content of a secret's file, byte for byte.
func (s *Shared) AddFile(name string, content []byte) {
	if s.Files == nil {
		s.Files = map[string]string{}
		s.BinaryFiles = map[string][]byte{}
	}
	if utf8.Valid(content) {
		s.Files[name] = string(content)
	} else {
		s.BinaryFiles[name] = content
	}
}

// deriveKey returns the key for one purpose of a secret.
func deriveKey(secret []byte, purpose string) []byte {
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte(purpose))
	return mac.Sum(nil)
}

func cipherOf(key []byte) cipher.AEAD {
	block, _ := aes.NewCipher(key) // both fail only for a key of another size
	aead, _ := cipher.NewGCMWithRandomNonce(block)
	return aead
}

// Fingerprint identifies a secret within a cluster, and reveals nothing without the cluster's secret. It is "" for "".
func Fingerprint(clusterSecret []byte, secret string) string {
	if secret == "" {
		return ""
	}
	return fmt.Sprintf("fingerprint %x", deriveKey(clusterSecret, comparePurpose+secret)[:6])
}

// Seal encrypts the settings with the cluster's secret. Only the nodes and the folder of "cluster init" have it, so an API
// key alone does not yield the hub's secrets.
func (s Shared) Seal(clusterSecret []byte) ([]byte, error) {
	plain, err := json.Marshal(s)
	if err != nil {
		return nil, err
	}
	return cipherOf(deriveKey(clusterSecret, sharedPurpose)).Seal(nil, nil, plain, nil), nil
}

// OpenShared decrypts what Seal returned, with the cluster's secret in dir.
func OpenShared(dir string, sealed []byte) (s Shared, err error) {
	path := filepath.Join(dir, FileSecret)
	secret, err := ReadSecret(path)
	if err != nil {
		return s, err
	}
	plain, err := cipherOf(deriveKey(secret, sharedPurpose)).Open(nil, nil, sealed, nil)
	if err != nil {
		return s, fmt.Errorf("%s is not the secret of this cluster: name the directory that its nodes came from", path)
	}
	return s, json.Unmarshal(plain, &s)
}

// addTo returns a configuration that configOf wrote, or an empty one, with the settings added, and the files that they name.
func (s Shared) addTo(configuration []byte) (_ []byte, secrets []file, err error) {
	values := map[string]any{}
	maps.Copy(values, s.Values)
	for _, secret := range []struct{ key, name, text string }{
		{"hivehub.service_key_file", fileHubKey, s.ServiceKey}, {"hivehub.events_secret_file", fileHubEvents, s.EventsSecret},
		{"hivehub.gateway_secret_file", fileGatewaySecret, s.GatewaySecret}, {"hivehub.gateway_ca_file", fileGatewayCA, s.GatewayCA},
	} {
		if secret.text != "" {
			values[secret.key] = secret.name
			secrets = append(secrets, file{secret.name, []byte(secret.text + "\n")})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Files)) {
		secrets = append(secrets, file{name, []byte(s.Files[name])})
	}
	for _, name := range slices.Sorted(maps.Keys(s.BinaryFiles)) {
		secrets = append(secrets, file{name, s.BinaryFiles[name]})
	}
	lines := map[string]string{} // by table
	for _, key := range slices.Sorted(maps.Keys(values)) {
		table, name, _ := strings.Cut(key, ".")
		literal, err := json.Marshal(values[key]) // for these types JSON is TOML
		if err != nil {
			return nil, nil, err
		}
		lines[table] += fmt.Sprintf("%s = %s\n", name, literal)
	}
	text := string(configuration)
	for _, table := range slices.Sorted(maps.Keys(lines)) {
		header := "[" + table + "]\n"
		if !strings.Contains(text, header) {
			text += header
		}
		text = strings.Replace(text, header, header+lines[table], 1)
	}
	return []byte(text), secrets, nil
}
