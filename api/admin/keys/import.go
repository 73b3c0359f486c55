package keys

import (
	"cmp"
	"context"
	"errors"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/api/internal/cells"
	"github.com/hivellm/nexus/api/operation"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// Imported is a tenant's key as a backup has it.
type Imported struct {
	// Record is the result of tenancy.EncodeKeyRecord, with the tenant that is to get the key.
	Record []byte
	// Returning says that the key comes back from another service, and so may have belonged to a deleted tenant of this one.
	Returning bool
	// Own says that it comes from a backup of this service.
	Own bool
	// Replaces is the id of the backup's key for which this one is new; "" if it is that key. A revoked key gets no successor.
	Replaces string
	// From is cells.KeyClaim.From.
	From string
}

// Import adds a key from a backup, so that its text works here too. If another tenant of the service has the key, or has had it, the
// tenant gets a new one with the same rights, and the result has its text. A key that any cell has revoked since is returned as revoked.
func (a *Admin) Import(ctx context.Context, p tenancy.Principal, key Imported) (Issued, error) {
	made, err := a.adopt.Do(ctx, p, adoption{key.Record, adoptionTerms{Renew: true, Returning: key.Returning, Own: key.Own, Replaces: key.Replaces, From: key.From}})
	return made.issued(), err
}

// Adopt is like Import, but refuses the key of another tenant.
func (a *Admin) Adopt(ctx context.Context, p tenancy.Principal, encoded []byte) (tenancy.KeyRecord, error) {
	made, err := a.adopt.Do(ctx, p, adoption{record: encoded})
	return made.issued().Record, err
}

func (a *Admin) adoptKey(ctx context.Context, _ tenancy.Principal, in adoption) (adopted, uint64, error) {
	record, err := tenancy.DecodeKeyRecord(in.record)
	if err != nil || record.Role != tenancy.RoleTenant {
		return adopted{}, 0, refusal.New(refusal.BadRequest, "The body is not a valid record of a tenant's API key")
	}
	backed := *record
	backed.ID = cmp.Or(in.terms.Replaces, record.ID)
	if ended, err := a.config.Placer.EndedSince(ctx, backed); err != nil {
		return adopted{}, 0, err
	} else if ended && backed.ID != record.ID {
		return adopted{record: backed.Revoked(a.config.Node.NowMs())}, 0, nil
	} else if ended {
		*record = record.Revoked(a.config.Node.NowMs())
	}
	var made Issued
	var index uint64
	err = a.config.Placer.TakeKey(ctx, cells.KeyClaim{Tenant: record.Tenant, Key: record.ID, Returning: in.terms.Returning, Own: in.terms.Own, From: in.terms.From}, func() (err error) {
		made.Record, index, err = operation.Made[tenancy.KeyRecord](a.config.Leader.Command(ctx, func(h command.Header) command.Command {
			return &command.CreateKey{Header: h, Record: *record}
		}))
		return err
	})
	if errors.Is(err, cells.ErrKeyTaken) && in.terms.Renew {
		made, index, err = a.renew(ctx, *record)
	}
	return adopted{made.Record, adoptedExtension{made.Record.Narrowing.Binding, made.Record.Narrowing.Parent, made.Text}}, index, err
}

// renew creates a key in place of another tenant's. For a revoked key it stores nothing.
func (a *Admin) renew(ctx context.Context, record tenancy.KeyRecord) (Issued, uint64, error) {
	if held, known := a.config.Machine.Registry().Key(record.ID); known && held.RevokedAtMs != 0 {
		record = record.Revoked(held.RevokedAtMs)
	}
	if record.RevokedAtMs != 0 {
		return Issued{Record: record.Revoked(record.RevokedAtMs)}, 0, nil // without its grace period
	}
	record.AuthVersion = 1
	return a.proposeKey(ctx, record, nil)
}

// adoption and adopted are the messages of the operation. On the wire they are the bytes of a record and a tenancy.KeyRecord,
// each with an extension.
type adoption struct {
	record []byte
	terms  adoptionTerms
}

type adoptionTerms struct {
	// Renew says that the caller passes on the text of a new key.
	Renew, Returning, Own bool
	Replaces, From        string
}

// EncodeMsgpack implements msgpack.CustomEncoder.
func (a *adoption) EncodeMsgpack(e *msgpack.Encoder) error { return e.EncodeBytes(a.record) }

// DecodeMsgpack implements msgpack.CustomDecoder.
func (a *adoption) DecodeMsgpack(d *msgpack.Decoder) error { return d.Decode(&a.record) }

// Extension implements wire.Extended.
func (a *adoption) Extension() any { return &a.terms }

type adopted struct {
	record tenancy.KeyRecord
	more   adoptedExtension
}

// adoptedExtension is a tenancy.Narrowing with one more field.
type adoptedExtension struct {
	Binding tenancy.Binding `msgpack:"binding,omitempty"`
	Parent  string          `msgpack:"parent,omitempty"`
	Text    string          `msgpack:"text,omitempty"`
}

// EncodeMsgpack implements msgpack.CustomEncoder.
func (a *adopted) EncodeMsgpack(e *msgpack.Encoder) error { return e.Encode(&a.record) }

// DecodeMsgpack implements msgpack.CustomDecoder.
func (a *adopted) DecodeMsgpack(d *msgpack.Decoder) error { return d.Decode(&a.record) }

// Extension implements wire.Extended.
func (a *adopted) Extension() any { return &a.more }

func (a *adopted) issued() Issued {
	record := a.record
	record.Narrowing = tenancy.Narrowing{Binding: a.more.Binding, Parent: a.more.Parent}
	return Issued{Record: record, Text: a.more.Text}
}
