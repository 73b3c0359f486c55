package restore

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"filippo.io/age"
	"golang.org/x/crypto/scrypt"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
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
	passphrase string
	buckets    storage.Options
	ctx        context.Context // nil without WithContext
	supervisor *Supervisor
}

// WithContext returns the vault for the command that ctx belongs to, whose interruption ends Base and Save.
func (v Vault) WithContext(ctx context.Context) Vault {
	v.ctx, v.supervisor = ctx, SupervisorFrom(ctx)
	return v
}

// WithS3 returns the vault for a server and a region of s3:// URLs. For "" the AWS_* variables apply.
func (v Vault) WithS3(endpoint, region string) Vault {
	v.buckets.Endpoint = endpoint
	v.buckets.Region = region
	return v
}

// WithS3Requests returns the vault for values of backup.s3_addressing and backup.s3_encryption.
func (v Vault) WithS3Requests(addressing, encryption string) Vault {
	v.buckets.Addressing = addressing
	v.buckets.Encryption = encryption
	return v
}

// NewVault returns a vault for a secret, which is a passphrase or holds keys of age, and for public keys of age. Both may be
// empty.
func NewVault(secret string, publicKeys []string) (v Vault, err error) {
	if len(publicKeys) > 0 {
		//lint:ignore SA1019 Operators have X25519 keys as well as post-quantum ones.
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
		v = Vault{recipients: []age.Recipient{recipient}, identities: []age.Identity{identity}, passphrase: secret}
	}
	if err == nil && v.passphrase == "" && len(v.recipients) > 1 {
		_, err = age.Encrypt(io.Discard, v.recipients...) // not all kinds of keys can be mixed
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

// Recipients returns those to which the vault encrypts.
func (v Vault) Recipients() []age.Recipient { return v.recipients }

// KeyTag returns eight hexadecimal digits that change with the vault's secret or recipients. They are public, so for a
// passphrase they cost as much to guess from as a file of age does.
func (v Vault) KeyTag(salt string) (string, error) {
	if v.passphrase != "" {
		tag, err := scrypt.Key([]byte(v.passphrase), []byte("nexus backup key tag "+salt), 1<<18, 8, 1, 4)
		return hex.EncodeToString(tag), err
	}
	var keys []string
	for _, recipient := range v.recipients {
		keys = append(keys, fmt.Sprint(recipient))
	}
	slices.Sort(keys)
	sum := sha256.Sum256(fmt.Append(nil, salt, slices.Compact(keys)))
	return hex.EncodeToString(sum[:4]), nil
}

// Write writes a backup, without the chunks of base unless that is nil.
func (v Vault) Write(out io.Writer, from *backup.Reader, base *backup.Contents) error {
	return storage.Encrypt(out, v.recipients, func(out io.Writer) error { return backup.Copy(out, from, base) })
}

// IsFolder reports whether a path means a folder of backups. A bucket has no folders to look for, so its URLs go by name.
func IsFolder(path string) bool {
	if storage.IsURL(path) {
		_, name := storage.Split(path)
		return strings.HasSuffix(path, "/") || !strings.HasSuffix(name, suffix) && !strings.HasSuffix(name, ".age")
	}
	info, err := os.Stat(path)
	return err == nil && info.IsDir() || strings.HasSuffix(path, "/")
}

// Save writes a backup into a folder or to a new file, which gets its name only when it is whole.
func (v Vault) Save(path string, from *backup.Reader, base *backup.Contents) (string, error) {
	path, _, err := v.SaveCounting(path, from, base)
	return path, err
}

// SaveCounting is Save, and also returns the size of the file.
func (v Vault) SaveCounting(path string, from *backup.Reader, base *backup.Contents) (_ string, size int64, err error) {
	f, name, err := v.locate(path)
	if err != nil {
		return "", 0, err
	}
	if name == "" {
		kind := cmp.Or(from.Header.Tenant, "full")
		if base != nil {
			kind = "incremental"
		}
		name = filepath.Base(from.Header.Time.Format(storage.NameTime) + "-" + kind + suffix)
		path = f.store.Path(name)
	}
	write := func(out io.Writer) error { return v.Write(countingWriter{out, &size}, from, base) }
	if storage.IsURL(path) {
		err = f.upload(name, write)
	} else {
		err = v.saveFile(path, write)
	}
	if errors.Is(err, errExists) {
		err = fmt.Errorf("%s exists, and a backup never overwrites a file: choose another name, or a directory", path)
	}
	return path, size, err
}

type countingWriter struct {
	out   io.Writer
	count *int64
}

func (w countingWriter) Write(p []byte) (int, error) {
	n, err := w.out.Write(p)
	*w.count += int64(n)
	return n, err
}

var errExists = errors.New("the file exists")

func (v Vault) saveFile(path string, write func(io.Writer) error) error {
	if _, missing := os.Lstat(path); missing == nil {
		return errExists
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	file, err := os.CreateTemp(filepath.Dir(path), ".unfinished-")
	if err != nil {
		return err
	}
	v.supervisor.Temporary(file.Name())
	defer os.Remove(file.Name())
	out := bufio.NewWriterSize(file, 1<<20)
	if err := cmp.Or(write(out), out.Flush(), file.Sync(), file.Close()); err != nil {
		return err
	}
	return v.supervisor.Commit(func() error { return provision.Move(file.Name(), path) })
}

// Base returns what the next backup in a folder may refer to; nil if the folder has no backup. It reads every file that a
// restore of that backup would, and returns an error if one is missing or damaged. A scheduled backup is never a base,
// because it gets pruned.
func (v Vault) Base(path string) (base *backup.Contents, err error) {
	f, err := v.folder(path)
	if err != nil {
		return nil, err
	}
	noScheduled := func(storage.Backup) bool { return false }
	err = f.newest(noScheduled, func(h backup.Header) bool { return h.Tenant == "" }, func(r *backup.Reader) (err error) {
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
	return base, f.readBases(base.Header.Base, check, func(r *backup.Reader) error {
		r.Progress = v.supervisor.Err
		return check.Read(r)
	})
}

var errEncrypted = errors.New("it is encrypted: name its passphrase or key with --secret-file")

func (v Vault) read(in io.Reader, read func(*backup.Reader) error) (err error) {
	buffered := bufio.NewReaderSize(in, 1<<20)
	in = buffered
	if start, _ := buffered.Peek(len(ageMagic)); string(start) == ageMagic {
		if len(v.identities) == 0 {
			return errEncrypted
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
