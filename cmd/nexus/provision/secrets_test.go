package provision

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/raft/logstore"
	"github.com/hivellm/nexus/raft/peer"
)

func succeeds(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// foreignAuthority writes a CA that names no cluster, as other tools make it.
func foreignAuthority(t *testing.T, notAfter time.Time) (dir string) {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	succeeds(t, err)
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "other"}, NotAfter: notAfter, IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	key, other := x509.MarshalPKCS8PrivateKey(private)
	dir = t.TempDir()
	succeeds(t, err, other,
		writeNew(filepath.Join(dir, FileAuthority), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})),
		writeNew(filepath.Join(dir, FileAuthorityKey), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
	return dir
}

func TestSecrets_AForeignAuthorityKeepsItsClusterWhenRenewed(t *testing.T) {
	dir, node := foreignAuthority(t, time.Now().Add(-time.Hour)), t.TempDir()
	files := CertificateFiles{filepath.Join(node, FileCertificate), filepath.Join(node, FileKey), filepath.Join(node, FileAuthority)}
	expired, err := SecretsAuthority(dir)
	succeeds(t, err)
	if err := files.Issue(expired, "n1", nil); err == nil || !strings.Contains(err.Error(), "--renew") {
		t.Errorf("an expired CA: got %v, want advice to renew it", err)
	}
	succeeds(t, RenewSecrets(dir, time.Hour))
	renewed, err := SecretsAuthority(dir)
	succeeds(t, err)
	succeeds(t, files.Issue(renewed, "n1", nil))

	other, err := SecretsAuthority(foreignAuthority(t, time.Now().Add(time.Hour)))
	succeeds(t, err)
	if other.ClusterID() == renewed.ClusterID() || files.Issue(other, "n1", nil) == nil {
		t.Error("another CA passes for that of the node's cluster")
	}
	identity, err := peer.LoadIdentity(files.Certificate, files.Key, files.Authority)
	if err != nil || identity.ClusterID != expired.ClusterID() || identity.NodeID != "n1" {
		t.Errorf("got %s, %v; want node n1 of cluster %s", identity, err, expired.ClusterID())
	}
}

func TestMakeSecrets_OverwritesNothing(t *testing.T) {
	for _, name := range []string{FileOperatorKey, FileNodeID} {
		dir := t.TempDir()
		succeeds(t, writeNew(filepath.Join(dir, name), []byte("mine")))
		_, err := MakeSecrets(dir)
		if kept, _ := os.ReadFile(filepath.Join(dir, name)); err == nil || string(kept) != "mine" || Exists(dir) {
			t.Errorf("beside %s: got %v, and it contains %q", name, err, kept)
		}
	}
}

func TestOwnID_LivesAndDiesWithTheData(t *testing.T) {
	dir := t.TempDir()
	first, err := OwnID(dir)
	succeeds(t, err, writeNew(filepath.Join(dir, logstore.FileName), nil), writeNew(filepath.Join(dir, "notes"), nil))
	if again, err := OwnID(dir); err != nil || again != first || !HasLog(dir) {
		t.Fatalf("after a restart: got %q, %v; want %q and the log", again, err, first)
	}

	interrupted := errors.New("interrupted")
	if err := Atomically(dir, func() error { return interrupted }); !errors.Is(err, interrupted) {
		t.Fatal(err)
	}
	second, err := OwnID(dir)
	if _, lost := os.Stat(filepath.Join(dir, "notes")); err != nil || second == first || HasLog(dir) || lost != nil {
		t.Fatalf("after a failure: got %q, %v, %v; want a new id, no log, and the other files", second, err, lost)
	}

	succeeds(t, Atomically(dir, func() error { return writeNew(filepath.Join(dir, logstore.FileName), nil) }))
	if again, err := OwnID(dir); err != nil || again != second || !HasLog(dir) {
		t.Fatalf("after a success: got %q, %v; want %q and the log", again, err, second)
	}
	succeeds(t, os.Remove(filepath.Join(dir, FileNodeID)))
	if id, err := OwnID(dir); err == nil {
		t.Errorf("a log without an id got the id %s", id)
	}
}
