package provision

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/hivellm/nexus/raft/files"
	"github.com/hivellm/nexus/tenancy"
)

// File names.
const (
	FileAuthorityKey = "ca.key"
	FileAuthority    = "ca.crt"
	FileOperatorKey  = "operator.key"
	FileOperatorHash = "operator.sha256"
	FileNodeID       = "node.id"
	FileCertificate  = "node.crt"
	FileKey          = "node.key"
	FileSecret       = "cluster.secret"
	FileGossipKey    = "gossip.key"
	FileConfig       = "nexus.toml"
	// FilePendingKey holds the record of an operator key until the node has added it to its cluster.
	FilePendingKey = "operator.pending"
)

// Folders in a data directory.
const (
	FolderMachine  = "machine"
	FolderAudit    = "audit"
	FolderSpending = "spending"
	// FolderCache has images of large databases. It may be deleted at any time.
	FolderCache = "cache"
)

// ModePublic is the mode of files without a secret, which one user may write and another read.
const ModePublic fs.FileMode = 0o644

// secretBytes is the length of the cluster secret and of the gossip key.
const secretBytes = 32

// writeNew creates a file that only its owner can read. It fails if the file exists.
func writeNew(path string, content []byte) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return fmt.Errorf("write %s: %w", filepath.Base(path), err)
	}
	_, err = file.Write(content)
	if err == nil {
		err = file.Sync()
	}
	if err := errors.Join(err, file.Close()); err != nil {
		return fmt.Errorf("write %s: %w", filepath.Base(path), err)
	}
	return nil
}

// newSecretLine returns a new random secret in hexadecimal, with a line end.
func newSecretLine() []byte {
	var secret [secretBytes]byte
	rand.Read(secret[:]) // never fails
	return []byte(hex.EncodeToString(secret[:]) + "\n")
}

// ReadSecret reads a file with a secret of 32 bytes in hexadecimal. Its error never contains the content.
func ReadSecret(path string) ([]byte, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the secret: %w", err)
	}
	secret, err := hex.DecodeString(strings.TrimSpace(string(content)))
	if err != nil || len(secret) != secretBytes {
		return nil, fmt.Errorf("%s is damaged: expected %d hexadecimal digits; copy it again from where \"nexus cluster init\" wrote it",
			path, 2*secretBytes)
	}
	return secret, nil
}

// readOperatorHash reads operator.sha256: the hash and the id of the first operator key.
func readOperatorHash(path string) (keyID string, hash tenancy.SecretHash, err error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return "", tenancy.SecretHash{}, fmt.Errorf("read the operator key's hash: %w", err)
	}
	fields := strings.Fields(string(content))
	if len(fields) == 2 {
		hash, err = tenancy.ParseSecretHash(fields[0])
		if err == nil {
			err = tenancy.CheckKeyID(fields[1])
		}
		if err == nil {
			return fields[1], hash, nil
		}
	}
	return "", tenancy.SecretHash{}, fmt.Errorf("%s is damaged: expected a hash and a key id; copy it again from where \"nexus cluster init\" wrote it", path)
}

// ReadNodeID reads a node's id; "" if the folder has none.
func ReadNodeID(dir string) (string, error) {
	content, err := os.ReadFile(filepath.Join(dir, FileNodeID))
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	if err != nil {
		return "", fmt.Errorf("read the node's id: %w", err)
	}
	return strings.TrimSpace(string(content)), nil
}

// newUUID returns a random UUID.
func newUUID() string {
	var b [16]byte
	rand.Read(b[:]) // never fails
	b[6] = b[6]&0x0f | 0x40
	b[8] = b[8]&0x3f | 0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}

// ReadOperator reads the record of the first operator key in a folder, nil if the file is missing.
func ReadOperator(dir string) (*tenancy.KeyRecord, error) {
	id, hash, err := readOperatorHash(filepath.Join(dir, FileOperatorHash))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return operatorRecord(id, hash, "operator", tenancy.EveryPermission()), nil
}

func operatorRecord(id string, hash tenancy.SecretHash, name string, allowed tenancy.PermissionSet) *tenancy.KeyRecord {
	return &tenancy.KeyRecord{
		ID: id, SecretSHA256: hash, Name: name, Role: tenancy.RoleOperator, Kind: tenancy.KeyOperator,
		AllowedFunctions: allowed, AuthVersion: 1,
	}
}

// ReplaceFile replaces the content of a file, or creates it, at one moment and durably.
func ReplaceFile(path string, content []byte, mode fs.FileMode) error {
	return files.System{}.Replace(path, content, mode)
}

// Move renames a file or folder durably.
func Move(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return files.System{}.SyncDirectory(filepath.Dir(to))
}
