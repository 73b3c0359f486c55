package provision

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/hivellm/nexus/raft/peer"
)

// RenewAuthority renews the certificate of the authority in the folder of "cluster init".
func RenewAuthority(dir string, life time.Duration) error {
	authority, err := LoadAuthority(dir)
	if err != nil {
		return err
	}
	return renewFile(authority, filepath.Join(dir, FileAuthority), life)
}

// RenewFolders renews the certificates in the nodes' folders below that of "cluster init", and returns these folders.
func RenewFolders(dir string, authority *peer.Authority, life time.Duration) (folders []string, err error) {
	if folders, err = nodeFolders(dir); err != nil {
		return nil, err
	}
	for _, folder := range folders {
		err = errors.Join(err, renewFile(authority, filepath.Join(folder, FileCertificate), life),
			ReplaceFile(filepath.Join(folder, FileAuthority), authority.CertificatePEM(), ModePublic))
	}
	return folders, err
}

// nodeFolders lists the folders of nodes in that of "cluster init".
func nodeFolders(dir string) (folders []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		folder := filepath.Join(dir, entry.Name())
		if _, missing := os.Stat(filepath.Join(folder, FileCertificate)); missing == nil {
			folders = append(folders, folder)
		}
	}
	return folders, err
}

func renewFile(authority *peer.Authority, path string, life time.Duration) error {
	certificate, err := os.ReadFile(path)
	if err == nil {
		certificate, err = authority.Renew(certificate, life)
	}
	if err != nil {
		return fmt.Errorf("renew %s: %w", path, err)
	}
	return ReplaceFile(path, certificate, ModePublic)
}
