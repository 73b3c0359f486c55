package provision

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/hivellm/nexus/tenancy"
)

// Files of a standalone node, which has no certificates.
const (
	// FileStandalone marks the folder of a standalone node and has its cluster id.
	FileStandalone = "standalone.id"
	// FileDefaultKey has the key of the tenant "default".
	FileDefaultKey = "default.key"
)

// ErrCluster means that a folder belongs to a node of a cluster, not to a standalone one.
var ErrCluster = errors.New("the directory belongs to a node of a cluster")

// StandaloneID returns the cluster id of a standalone node's folder, "" for any other folder.
func StandaloneID(dir string) (string, error) {
	content, err := os.ReadFile(filepath.Join(dir, FileStandalone))
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	if err != nil {
		return "", fmt.Errorf("read the standalone node's id: %w", err)
	}
	return strings.TrimSpace(string(content)), nil
}

// Standalone creates the files of a standalone node in dir unless they exist. Errors: ErrCluster, or the folder's.
func Standalone(dir string) error {
	node, err := ReadNodeID(dir)
	if err != nil {
		return err
	}
	switch id, err := StandaloneID(dir); {
	case err != nil || node != "" && id != "":
		return err
	case node != "":
		return fmt.Errorf("%w: %s", ErrCluster, dir)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("create the directory: %w", err)
	}
	key, part, err := tenancy.GenerateKey(tenancy.KeyOperator, rand.Reader)
	if err != nil {
		return err
	}
	return writeAndMove(dir, []file{
		{FileSecret, newSecretLine()},
		{FileOperatorHash, fmt.Appendf(nil, "%s  %s\n", part.SecretHash, part.ID)},
		{FileOperatorKey, []byte(key.Reveal() + "\n")},
		{FileStandalone, []byte(newUUID() + "\n")},
		{FileNodeID, []byte(newUUID() + "\n")}, // last: it marks the folder as complete
	})
}

type file struct {
	name    string
	content []byte
}

// writeAndMove writes files to a temporary folder and then moves them to dir in order. If it is interrupted before the
// last move, the next call starts over.
func writeAndMove(dir string, files []file) error {
	made, err := os.MkdirTemp(dir, "making-")
	if err != nil {
		return fmt.Errorf("create the directory: %w", err)
	}
	for _, f := range files {
		if err == nil {
			err = writeNew(filepath.Join(made, f.name), f.content)
		}
	}
	for _, f := range files {
		if err == nil {
			err = os.Rename(filepath.Join(made, f.name), filepath.Join(dir, f.name))
		}
	}
	return errors.Join(err, os.RemoveAll(made))
}

// WriteKey writes a key to a file that only its owner can read, replacing an existing file.
func WriteKey(path, text string) error {
	return writeAndMove(filepath.Dir(path), []file{{filepath.Base(path), []byte(text + "\n")}})
}
