package storage

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"time"

	"filippo.io/age"

	"github.com/hivellm/nexus/api/backup"
)

// keyLifetime is how long segments are encrypted to one key. After that, a key without segments can be deleted.
const keyLifetime = 24 * time.Hour

// Key is an age key for segments. Its secret half is stored in the Log, encrypted as backups are, so a passphrase costs one
// scrypt for each key instead of one for each segment. The zero Key does not encrypt.
type Key struct {
	ID        string
	made      time.Time
	recipient age.Recipient
}

// Usable reports whether new segments may be encrypted to the key.
func (k Key) Usable() bool { return k.ID != "" && time.Since(k.made) < keyLifetime }

// NewKey makes a key and stores it for recipients.
func (l Log) NewKey(ctx context.Context, recipients []age.Recipient) (Key, error) {
	key := Key{made: time.Now().Round(0)} // by the wall clock, which also runs while a machine is suspended
	key.ID = key.made.UTC().Format(NameTime) + rand.Text()[:8]
	var secret string
	if _, postQuantum := recipients[0].(*age.HybridRecipient); postQuantum {
		identity, err := age.GenerateHybridIdentity()
		if err != nil {
			return Key{}, err
		}
		secret = identity.String()
		key.recipient = identity.Recipient()
	} else {
		//lint:ignore SA1019 The key is of the same kind as the operator's, which protects it.
		identity, err := age.GenerateX25519Identity()
		if err != nil {
			return Key{}, err
		}
		secret = identity.String()
		key.recipient = identity.Recipient()
	}
	if err := l.putEncrypted(ctx, keyFile(key.ID), []byte(secret+"\n"), recipients...); err != nil {
		return Key{}, err
	}
	return key, nil
}

// Append stores a batch as a segment.
func (l Log) Append(ctx context.Context, batch *backup.Batch, key Key) error {
	file := Segment{batch.First, batch.Last, key.ID}.file()
	if key.ID == "" {
		return unlessRetained(WriteFile(ctx, l.Store, l.nameOf(file), batch.Bytes()))
	}
	return unlessRetained(l.putEncrypted(ctx, file, batch.Bytes(), key.recipient))
}

func (l Log) putEncrypted(ctx context.Context, file string, content []byte, recipients ...age.Recipient) error {
	return l.Store.Put(ctx, l.nameOf(file), func(out io.Writer) error {
		return Encrypt(out, recipients, func(out io.Writer) error {
			_, err := out.Write(content)
			return err
		})
	})
}

// Encrypt writes what write writes to out, encrypted unless there are no recipients.
func Encrypt(out io.Writer, recipients []age.Recipient, write func(io.Writer) error) error {
	if len(recipients) == 0 {
		return write(out)
	}
	encrypted, err := age.Encrypt(out, recipients...)
	if err == nil {
		err = write(encrypted)
	}
	if err != nil {
		return err
	}
	return encrypted.Close()
}

// openKey returns the secret half of a key from its file.
func openKey(file []byte, identities []age.Identity) ([]age.Identity, error) {
	if len(identities) == 0 {
		return nil, errors.New("it is encrypted: name its passphrase or key with --secret-file")
	}
	secret, err := age.Decrypt(bytes.NewReader(file), identities...)
	if err != nil {
		return nil, errors.New("--secret-file does not open its key, or that is damaged")
	}
	return age.ParseIdentities(secret)
}
