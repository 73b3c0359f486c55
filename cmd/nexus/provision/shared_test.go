package provision

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

func TestShared_OpensOnlyWithTheClustersSecret(t *testing.T) {
	own, other := t.TempDir(), t.TempDir()
	for _, dir := range []string{own, other} {
		if _, err := Init(dir, threeNodes(t)); err != nil {
			t.Fatal(err)
		}
	}
	secret, err := ReadSecret(filepath.Join(own, FileSecret))
	if err != nil {
		t.Fatal(err)
	}
	shared := Shared{Values: map[string]any{"hivehub.url": "https://hub.example"}, ServiceKey: "hsk_canary"}
	sealed, err := shared.Seal(secret)
	if err != nil || bytes.Contains(sealed, []byte("canary")) {
		t.Fatalf("sealed %q: %v", sealed, err)
	}
	if got, err := OpenShared(own, sealed); err != nil || !reflect.DeepEqual(got, shared) {
		t.Errorf("got %+v and error %v", got, err)
	}
	if _, err := OpenShared(other, sealed); err == nil {
		t.Error("another cluster's secret opens it")
	}
}

func TestInstall_WritesTheSettingsThatAnInvitationCarries(t *testing.T) {
	const plain = "[http]\nlisten = \"h:1\"\n"
	shared, _ := json.Marshal(Shared{Values: map[string]any{"http.max_body_bytes": "1MiB", "raft.read_lease": false}, ServiceKey: "k"})
	const hub, body, lease = "[hivehub]\nservice_key_file = \"hub.key\"\n", "[http]\nmax_body_bytes = \"1MiB\"\n", "[raft]\nread_lease = false\n"
	for name, c := range map[string]struct {
		carried           []byte
		own, config, rest string
	}{
		"a new folder":       {shared, "", body + strings.TrimPrefix(plain, "[http]\n") + hub + lease, ""},
		"its own file":       {shared, "# mine\n", "# mine\n", hub + body + lease},
		"an earlier release": {nil, "", plain, ""},
	} {
		dir, contents := t.TempDir(), map[string][]byte{FileConfig: []byte(plain)}
		if c.carried != nil {
			contents[sharedEntry] = c.carried
		}
		if c.own != "" {
			if err := writeNew(filepath.Join(dir, FileConfig), []byte(c.own)); err != nil {
				t.Fatal(err)
			}
		}
		if err := install(dir, contents, false); err != nil {
			t.Fatal(err)
		}
		for file, want := range map[string]string{FileConfig: c.config, FileShared: c.rest} {
			if got, _ := os.ReadFile(filepath.Join(dir, file)); string(got) != want {
				t.Errorf("%s: %s is %q, want %q", name, file, got, want)
			}
		}
		if info, err := os.Stat(filepath.Join(dir, fileHubKey)); c.carried != nil && (err != nil || info.Mode().Perm() != 0o600) {
			t.Errorf("%s: the service key: %v, %v", name, info, err)
		}
	}
}

func TestInstall_KeepsEveryByteOfASecret(t *testing.T) {
	secrets := map[string]string{"backup.secret": "\xff\xfea\x00\x93", "text.key": "plain\n"}
	var shared Shared
	for name, content := range secrets {
		shared.AddFile(name, []byte(content))
	}
	carried, err := json.Marshal(shared)
	dir := t.TempDir()
	if err != nil || install(dir, map[string][]byte{FileConfig: nil, sharedEntry: carried}, false) != nil {
		t.Fatal("the invitation was not installed")
	}
	for name, want := range secrets {
		if got, _ := os.ReadFile(filepath.Join(dir, name)); string(got) != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
