package provision

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hivellm/nexus/raft/files"
	"github.com/hivellm/nexus/raft/logstore"
	"github.com/hivellm/nexus/raft/peer"
)

const (
	// fileObsolete marks a data directory whose id and state are discarded at the next start.
	fileObsolete = "obsolete"
	// FolderOldAudit has the audit log of the node that used the data directory before.
	FolderOldAudit = "audit-removed"
)

// MarkObsolete makes the next OwnID discard the id and the replicated state in a data directory.
func MarkObsolete(dir string) error {
	return ReplaceFile(filepath.Join(dir, fileObsolete), nil, ModePublic)
}

// Atomically runs fill, which writes replicated state to a data directory. If it fails or the process ends, the next OwnID
// discards what it wrote.
func Atomically(dir string, fill func() error) error {
	if err := MarkObsolete(dir); err != nil {
		return err
	}
	if err := fill(); err != nil {
		return err
	}
	return unmark(dir)
}

// HasLog reports whether a node has run in a data directory.
func HasLog(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, logstore.FileName))
	return !errors.Is(err, fs.ErrNotExist)
}

// OwnID returns the id of the node in a locked data directory, and creates one for a new or obsolete directory. The id lives
// and dies with the data, so a node that lost its data cannot return under the id that the others remember.
func OwnID(dir string) (string, error) {
	if _, missing := os.Stat(filepath.Join(dir, fileObsolete)); missing == nil {
		if err := discard(dir); err != nil {
			return "", fmt.Errorf("discard the obsolete data in %s: %w", dir, err)
		}
	}
	if id, err := ReadNodeID(dir); err != nil || id != "" {
		return id, err
	}
	if HasLog(dir) {
		return "", fmt.Errorf("%s has a raft log but no %s: restore that file, or start with an empty directory", dir, FileNodeID)
	}
	id := newUUID()
	return id, ReplaceFile(filepath.Join(dir, FileNodeID), []byte(id+"\n"), ModePublic)
}

// discard deletes the id and the replicated state, and sets the audit log aside. It can be interrupted anywhere.
func discard(dir string) error {
	audit := filepath.Join(dir, FolderAudit)
	kept := filepath.Join(dir, FolderOldAudit)
	if _, missing := os.Stat(audit); missing == nil {
		if err := os.RemoveAll(kept); err != nil {
			return err
		}
		if err := Move(audit, kept); err != nil {
			return err
		}
	}
	for _, name := range []string{FolderMachine, FolderSpending, logstore.SegmentsName, logstore.FileName, FileNodeID} {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return unmark(dir)
}

// unmark removes the mark of MarkObsolete, durably and after all earlier changes to the directory.
func unmark(dir string) error {
	var host files.System
	if err := host.SyncDirectory(dir); err != nil {
		return err
	}
	return cmp.Or(os.Remove(filepath.Join(dir, fileObsolete)), host.SyncDirectory(dir))
}

// CertificateFiles are the paths of a node's certificate, its key, and its copy of the CA's certificate.
type CertificateFiles struct{ Certificate, Key, Authority string }

// Issue writes a new key and certificate for a node. It does not overwrite a certificate of another CA.
func (f CertificateFiles) Issue(authority *peer.Authority, nodeID string, hosts []string) error {
	if old, err := os.ReadFile(f.Certificate); err == nil && !authority.Signed(old) {
		return fmt.Errorf("%s was not signed by the CA of cluster %s: start the node with the secrets of its own cluster",
			f.Certificate, authority.ClusterID())
	}
	certificate, key, err := authority.Issue(nodeID, hosts)
	if err != nil {
		return err
	}
	if _, err := peer.NewIdentity(certificate, key, authority.CertificatePEM()); err != nil {
		return fmt.Errorf(`the CA cannot issue a valid certificate ("nexus cluster secrets --renew" renews one that expired): %w`, err)
	}
	return cmp.Or(ReplaceFile(f.Key, key, 0o600), ReplaceFile(f.Certificate, certificate, ModePublic),
		ReplaceFile(f.Authority, authority.CertificatePEM(), ModePublic))
}
