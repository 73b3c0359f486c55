package config

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/provision"
)

// TestShared_AreSettingsThatLoadAgain: invitations write these values into a file.
func TestShared_AreSettingsThatLoadAgain(t *testing.T) {
	c := defaults()
	if got := c.SharedChanges(); len(got) != 0 {
		t.Errorf("the defaults have the changes %v", got)
	}
	c.HiveHub, c.MemoryBudget, c.ReadLease = HiveHub{URL: "https://hub.example/", Fresh: 48 * time.Hour}, 1536<<20, false
	if err := expired(c, "pro=write, refuse"); err != nil {
		t.Fatal(err)
	}
	again := defaults()
	for key, value := range c.SharedChanges() {
		if list, ok := value.([]string); ok {
			value = []any{list[0], list[1]}
		}
		s, _ := lookup(key)
		text, err := entry{name: key, value: value}.text(s.kind)
		if err == nil {
			err = s.set(again, text)
		}
		if err != nil {
			t.Errorf("%s = %v: %v", key, value, err)
		}
	}
	if got, want := again.Shared(), c.Shared(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestLoad_TheFileOverridesTheInvitationsSettings(t *testing.T) {
	file := write(t, completeFile)
	shared := "[http]\nmax_body_bytes = \"2MiB\"\n[hivehub]\nurl = \"https://hub.example\"\nservice_key_file = \"hub.key\"\n"
	if err := os.WriteFile(filepath.Join(filepath.Dir(file), provision.FileShared), []byte(shared), 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := Load(file, noEnvironment, nil)
	if err != nil {
		t.Fatal(err)
	}
	if c.HTTP.MaxBodyBytes != 1<<20 || c.HiveHub.ServiceKeyFile != filepath.Join(c.DataDir, "hub.key") || c.File() != file {
		t.Errorf("got %+v", c)
	}
}
