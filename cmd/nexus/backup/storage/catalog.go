package storage

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"time"
)

// The code in catalog*.go is the layout of a backup target (docs/specs/backup.md): the names of scheduled backups, and the log
// archive beside them.
//
// Names and three small records say all that scheduling and pruning need, so that a node with only a public key can do both.
// A file whose name does not match exactly is somebody else's.
//
// It must never know a running node, or what an entry means.

// NameTime is the form of the time at the start of a backup's name, by which names sort.
const NameTime = "20060102T150405.000Z"

// plain stands in a name where an encrypted file has its key.
const plain = "plain"

// History is one epoch of one cluster. Within it, an index means the same entry on all nodes.
type History struct {
	ClusterID string
	Epoch     uint32
}

// Dir returns the name of the history's directory in a target.
func (h History) Dir() string { return fmt.Sprintf("%s-%d", h.ClusterID, h.Epoch) }

// Backup is a scheduled backup, which is always a full one.
type Backup struct {
	History
	Time  time.Time
	Index uint64
	// KeyTag differs between backups with different secrets or recipients; "" if it is not encrypted.
	KeyTag string
}

// Name returns the name of the backup's file.
func (b Backup) Name() string {
	return fmt.Sprintf("%s-scheduled-%s-%d-%s.nxb", b.Time.UTC().Format(NameTime), b.Dir(), b.Index, cmp.Or(b.KeyTag, plain))
}

var backupName = regexp.MustCompile(`^([0-9T.]+Z)-scheduled-(.+)-(\d+)-(\d+)-(?:plain|([0-9a-f]{8}))\.nxb$`)

// ParseBackup is the inverse of Backup.Name.
func ParseBackup(name string) (b Backup, ok bool) {
	parts := backupName.FindStringSubmatch(name)
	if parts == nil {
		return b, false
	}
	// A part that does not parse makes the name below differ.
	b.Time, _ = time.Parse(NameTime, parts[1])
	epoch, _ := strconv.ParseUint(parts[3], 10, 32)
	b.Index, _ = strconv.ParseUint(parts[4], 10, 64)
	b.ClusterID = parts[2]
	b.Epoch = uint32(epoch)
	b.KeyTag = parts[5]
	return b, b.Name() == name
}

// Backups returns the scheduled backups in a listing of a target, the oldest first.
func Backups(listing []Entry) (backups []Backup) {
	for _, entry := range listing {
		if b, ok := ParseBackup(entry.Name); ok && !entry.IsDir && entry.Size > 0 {
			backups = append(backups, b)
		}
	}
	return backups
}
