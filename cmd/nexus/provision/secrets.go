package provision

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// FileMetricsKey, in a directory of secrets, has an operator key that can only read metrics and health. It is optional.
const FileMetricsKey = "metrics.key"

// MakeSecrets fills a directory with the secrets that the nodes of a cluster share. It reports false, and changes nothing, if
// the directory has a CA already.
func MakeSecrets(dir string) (made bool, err error) {
	if Exists(dir) {
		return false, nil
	}
	if id, err := ReadNodeID(dir); err != nil || id != "" {
		return false, errors.Join(fmt.Errorf("%s is the directory of a node: use another one for the secrets", dir), err)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return false, fmt.Errorf("create the directory: %w", err)
	}
	authority, err := peer.NewAuthority(newUUID())
	if err != nil {
		return false, err
	}
	files := []file{{FileAuthority, authority.CertificatePEM()}, {FileSecret, newSecretLine()}, {FileGossipKey, newSecretLine()}}
	for _, name := range []string{FileOperatorKey, FileMetricsKey} {
		key, _, err := tenancy.GenerateKey(tenancy.KeyOperator, rand.Reader)
		if err != nil {
			return false, err
		}
		files = append(files, file{name, []byte(key.Reveal())}) // without a line end, for use as a bearer token
	}
	files = append(files, file{FileAuthorityKey, authority.KeyPEM()}) // last: Exists takes it as the sign of a complete set
	for _, f := range files {
		if _, err := os.Lstat(filepath.Join(dir, f.name)); err == nil {
			return false, fmt.Errorf("%s has %s but no %s: use an empty directory", dir, f.name, FileAuthorityKey)
		}
	}
	return true, writeAndMove(dir, files)
}

// SecretsAuthority reads the CA of a directory of secrets, which any tool may have made.
func SecretsAuthority(dir string) (*peer.Authority, error) {
	certificate, err := os.ReadFile(filepath.Join(dir, FileAuthority))
	key, other := os.ReadFile(filepath.Join(dir, FileAuthorityKey))
	if err := errors.Join(err, other); err != nil {
		return nil, fmt.Errorf("read the cluster's certificate authority: %w", err)
	}
	authority, err := peer.AdoptAuthority(certificate, key)
	if err != nil {
		return nil, fmt.Errorf("%s and %s in %s: %w", FileAuthority, FileAuthorityKey, dir, err)
	}
	return authority, nil
}

// SecretsIdentity issues a certificate for a node in memory, for a command that acts as that node.
func SecretsIdentity(dir, nodeID string) (peer.Identity, error) {
	authority, err := SecretsAuthority(dir)
	if err != nil {
		return peer.Identity{}, err
	}
	certificate, key, err := authority.Issue(nodeID, nil)
	if err != nil {
		return peer.Identity{}, err
	}
	return peer.NewIdentity(certificate, key, authority.CertificatePEM())
}

// RenewSecrets renews the CA's certificate in a directory of secrets. Its key stays.
func RenewSecrets(dir string, life time.Duration) error {
	authority, err := SecretsAuthority(dir)
	if err != nil {
		return err
	}
	return renewFile(authority, filepath.Join(dir, FileAuthority), life)
}

// SecretsKeys returns the records of the API keys in a directory of secrets: the operator's, then that for metrics if it is there.
func SecretsKeys(dir string) ([]*tenancy.KeyRecord, error) {
	operator, err := readKeyRecord(filepath.Join(dir, FileOperatorKey), "operator", tenancy.EveryPermission())
	if err != nil {
		return nil, err
	}
	monitoring, err := tenancy.OnlyPermissions(tenancy.PermissionHealthRead.Name(), tenancy.PermissionMetricsRead.Name())
	if err != nil {
		return nil, err
	}
	switch metrics, err := readKeyRecord(filepath.Join(dir, FileMetricsKey), "metrics", monitoring); {
	case errors.Is(err, fs.ErrNotExist):
		return []*tenancy.KeyRecord{operator}, nil
	case err != nil:
		return nil, err
	case metrics.ID == operator.ID:
		return nil, fmt.Errorf("%s and %s in %s are the same key", FileOperatorKey, FileMetricsKey, dir)
	default:
		return []*tenancy.KeyRecord{operator, metrics}, nil
	}
}

func readKeyRecord(path, name string, allowed tenancy.PermissionSet) (*tenancy.KeyRecord, error) {
	text, err := ReadKey(path)
	if err != nil {
		return nil, err
	}
	key, err := tenancy.ParseKey(text.Reveal())
	if err != nil || key.Kind != tenancy.KeyOperator {
		return nil, fmt.Errorf(`%s does not contain an operator key: "nexus cluster secrets" creates one`, path)
	}
	return operatorRecord(key.ID, key.SecretHash, name, allowed), nil
}
