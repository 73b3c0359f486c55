package restore

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"filippo.io/age"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/internal/supervise"
	"github.com/hivellm/nexus/cmd/nexus/provision"
)

// suffix ends the name of a backup in a folder.
const suffix = ".nxb"

// ageMagic begins every encrypted file.
const ageMagic = "age-encryption.org/"

// Vault reads and writes backups. The zero value knows no encryption.
type Vault struct {
	recipients []age.Recipient
	identities []age.Identity
	supervisor *supervise.Supervisor
}

// WithContext returns the vault for the command that ctx belongs to, whose interruption ends Base and Save.
func (v Vault) WithContext(ctx context.Context) Vault {
	v.supervisor = supervise.From(ctx)
	return v
}

// NewVault returns a vault for a secret, which is a passphrase or holds keys of age, and for public keys of age. Both may be
// empty.
func NewVault(secret string, publicKeys []string) (v Vault, err error) {
	if len(publicKeys) > 0 {
		if v.recipients, err = age.ParseRecipients(strings.NewReader(strings.Join(publicKeys, "\n"))); err != nil {
			return v, fmt.Errorf("--recipient: %w", err)
		}
	}
	switch {
	case strings.Contains(secret, "AGE-SECRET-KEY-"):
		err = v.addKeys(secret)
	case secret != "" && len(publicKeys) > 0:
		err = errors.New("a passphrase cannot be combined with --recipient")
	case secret != "":
		recipient, _ := age.NewScryptRecipient(secret) // both fail only for ""
		identity, _ := age.NewScryptIdentity(secret)
		v = Vault{recipients: []age.Recipient{recipient}, identities: []age.Identity{identity}}
	}
	return v, err
}

func (v *Vault) addKeys(text string) (err error) {
	v.identities, err = age.ParseIdentities(strings.NewReader(text))
	for _, identity := range v.identities {
		switch identity := identity.(type) {
		case *age.X25519Identity:
			v.recipients = append(v.recipients, identity.Recipient())
		case *age.HybridIdentity:
			v.recipients = append(v.recipients, identity.Recipient())
		default:
			return fmt.Errorf("keys of the type %T are not supported", identity)
		}
	}
	return err
}

// Write writes a backup, without the chunks of base unless that is nil.
func (v Vault) Write(out io.Writer, from *backup.Reader, base *backup.Contents) error {
	if len(v.recipients) == 0 {
		return backup.Copy(out, from, base)
	}
	encrypted, err := age.Encrypt(out, v.recipients...)
	if err == nil {
		err = backup.Copy(encrypted, from, base)
	}
	if err != nil {
		return err
	}
	return encrypted.Close()
}

// IsFolder reports whether a path means a folder of backups.
func IsFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir() || strings.HasSuffix(path, "/")
}

// nameTime is the form of the time at the start of a file's name, by which names sort.
const nameTime = "20060102T150405.000Z"

// Save writes a backup into a folder or to a new file, which gets its name only when it is whole.
func (v Vault) Save(path string, from *backup.Reader, base *backup.Contents) (string, error) {
	if IsFolder(path) {
		kind := cmp.Or(from.Header.Tenant, "full")
		if base != nil {
			kind = "incremental"
		}
		path = filepath.Join(path, filepath.Base(from.Header.Time.Format(nameTime)+"-"+kind+suffix))
	}
	if _, missing := os.Lstat(path); missing == nil {
		return "", fmt.Errorf("%s exists, and a backup never overwrites a file: choose another name, or a directory", path)
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return "", err
	}
	file, err := os.CreateTemp(filepath.Dir(path), ".unfinished-")
	if err != nil {
		return "", err
	}
	v.supervisor.Temporary(file.Name())
	defer os.Remove(file.Name())
	out := bufio.NewWriterSize(file, 1<<20)
	if err := cmp.Or(v.Write(out, from, base), out.Flush(), file.Sync(), file.Close()); err != nil {
		return "", err
	}
	return path, v.supervisor.Commit(func() error { return provision.Move(file.Name(), path) })
}

// Base returns what the next backup in a folder may refer to; nil if the folder has no backup. It reads every file that a
// restore of the newest backup would, and returns an error if one is missing or damaged.
func (v Vault) Base(folder string) (base *backup.Contents, err error) {
	if _, err := os.Stat(folder); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	err = v.newest(folder, func(h backup.Header) bool { return h.Tenant == "" }, func(r *backup.Reader) (err error) {
		r.Progress = v.supervisor.Err
		base, err = r.Contents()
		return err
	})
	if errors.Is(err, errNoBackup) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	check := base.Check()
	return base, v.readBases(folder, base.Header.Base, check, func(r *backup.Reader) error {
		r.Progress = v.supervisor.Err
		return check.Read(r)
	})
}

// readBases passes the backup with an id and its bases to read, which passes them to records, until those lack nothing. It
// goes through the folder once: a base is older than what refers to it.
func (v Vault) readBases(folder, id string, records *backup.Restore, read func(*backup.Reader) error) error {
	if !records.Missing() {
		return nil
	}
	paths, unread := v.backupsIn(folder)
	for _, path := range paths {
		needed := false
		err := v.readFile(path, func(r *backup.Reader) error {
			if needed = r.Header.ID == id; !needed {
				return nil
			}
			id = r.Header.Base
			return read(r)
		})
		if needed && (err != nil || !records.Missing()) {
			return err
		}
		unread = errors.Join(unread, err)
	}
	return errors.Join(fmt.Errorf("the backup is incremental, and %s lacks one of those before it (id %s)", folder, id), unread)
}

var errNoBackup = errors.New("no such backup")

// newest reads the newest backup in a folder that fits. A file that cannot be opened is an error: it may be the one.
func (v Vault) newest(folder string, fits func(backup.Header) bool, read func(*backup.Reader) error) error {
	paths, err := v.backupsIn(folder)
	if err != nil {
		return err
	}
	for _, path := range paths {
		found := false
		err := v.readFile(path, func(r *backup.Reader) error {
			if found = fits(r.Header); !found {
				return nil
			}
			return read(r)
		})
		if found || err != nil {
			return err
		}
	}
	return errNoBackup
}

// backupsIn lists the backups of a folder, the newest first.
func (v Vault) backupsIn(folder string) (paths []string, err error) {
	files, err := os.ReadDir(folder)
	made := map[string]string{}
	for _, file := range slices.Backward(files) {
		if path := filepath.Join(folder, file.Name()); strings.HasSuffix(path, suffix) {
			paths, made[path] = append(paths, path), v.timeOf(path)
		}
	}
	slices.SortStableFunc(paths, func(a, b string) int { return strings.Compare(made[b], made[a]) })
	return paths, err
}

// timeOf returns when a backup was made, in the form of nameTime. A file that somebody else has named is asked. If it cannot be
// read it counts as the newest, which it may be.
func (v Vault) timeOf(path string) string {
	made, _, _ := strings.Cut(filepath.Base(path), "-")
	if _, err := time.Parse(nameTime, made); err == nil {
		return made
	}
	err := v.readFile(path, func(r *backup.Reader) error {
		made = r.Header.Time.Format(nameTime)
		return nil
	})
	if err != nil {
		return "9999"
	}
	return made
}

func (v Vault) readFile(path string, read func(*backup.Reader) error) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	if err := v.read(file, read); err != nil {
		return fmt.Errorf("backup %s: %w", path, err)
	}
	return nil
}

func (v Vault) read(in io.Reader, read func(*backup.Reader) error) (err error) {
	buffered := bufio.NewReaderSize(in, 1<<20)
	in = buffered
	if start, _ := buffered.Peek(len(ageMagic)); string(start) == ageMagic {
		if len(v.identities) == 0 {
			return errors.New("it is encrypted: name its passphrase or key with --secret-file")
		}
		if in, err = age.Decrypt(in, v.identities...); err != nil {
			return fmt.Errorf("--secret-file does not open it, or it is damaged: %w", err)
		}
	}
	r, err := backup.NewReader(in)
	if err != nil {
		return err
	}
	return read(r)
}
