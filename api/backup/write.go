package backup

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"hash"
	"hash/crc32"
	"io"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// Header describes a backup.
type Header struct {
	ID string `json:"id"`
	// Base is the id of the backup whose chunks this one refers to; "" for a full one.
	Base      string `json:"base,omitempty"`
	ClusterID string `json:"cluster_id"`
	Epoch     uint32 `json:"epoch"`
	// Index is that of the last entry in the backup. Nothing in it happened after Time.
	Index uint64    `json:"index"`
	Time  time.Time `json:"time"`
	// Tenant is set if the backup has only that one.
	Tenant string `json:"tenant_id,omitempty"`
	// Service is the fsm.StateMachine.Service of an export, whose records do not tell it. Release 0.22.0 and earlier leave it empty.
	Service string `json:"service,omitempty"`
	// Written says that the tenant of an export has been written since its cluster was restored, or that there was no restore.
	Written bool `json:"written,omitempty"`
	// StatusEpoch and StatusMs are the stamp of the status of an export's tenant; 0 if it has none.
	StatusEpoch uint64 `json:"status_epoch,omitempty"`
	StatusMs    int64  `json:"status_ms,omitempty"`
	// Holds are those in the record of an export's tenant. The three fields above are for release 0.23.0.
	Holds []tenancy.Fact `json:"holds,omitempty"`
	// RevokedKeys is fsm.Directory.RevokedKeys of an export's tenant.
	RevokedKeys []tenancy.Route `json:"revoked_keys,omitempty"`
	// Entities is about how many records follow.
	Entities uint64 `json:"entities"`
}

// A chunk ends after one key in meanChunkRecords, or when it has maxChunkBytes.
const (
	meanChunkRecords = 509
	maxChunkBytes    = 256 << 10
)

// chunkID is the SHA-256 of a chunk's records. The body of a chunk or reference begins with it and with their number.
type chunkID [sha256.Size]byte

const chunkPrefix = sha256.Size + 4

// Write writes a full backup of a machine or, unless only is zero, of one tenant. It calls out once for each chunk, and not at
// all if the machine refuses a dump. now tells the moment of the machine's state.
func Write(out io.Writer, machine *fsm.StateMachine, only tenancy.ID, now func() time.Time) (err error) {
	stamp, err := machine.Directory().Status(only) // first, so that it is never newer than the records
	if err != nil {
		return err
	}
	record, err := machine.Directory().Record(only)
	if err != nil {
		return err
	}
	dump, err := machine.Dump(only)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, dump.Close()) }()
	header := Header{
		ID: rand.Text(), ClusterID: machine.ClusterID(), Epoch: machine.Epoch(), Index: dump.Index,
		Time: now().UTC().Truncate(time.Millisecond), Tenant: only.String(), Entities: dump.Entities,
	}
	if !only.IsZero() {
		header.Service, header.Written = machine.Service(), machine.Registry().WrittenAfter(only, machine.History().Term)
		if !record.Complete || stamp.Status == tenancy.StatusSuspended { // a diverged copy keeps its status when its tenant is resumed
			header.StatusEpoch = stamp.Epoch
			header.StatusMs = stamp.RevisionMs
		}
		header.Holds = record.Holds()
		if header.RevokedKeys, err = machine.Directory().RevokedKeys(only); err != nil {
			return err
		}
	}
	return write(out, header, dump.Records)
}

func write(out io.Writer, header Header, records func(fsm.VisitRecord) error) error {
	w, err := newWriter(out, header)
	if err == nil {
		err = records(w.record)
	}
	if err != nil {
		return err
	}
	return w.end()
}

// writer writes the frames of a backup.
type writer struct {
	out           io.Writer
	sum           hash.Hash
	chunk         []byte // the records that are not written yet
	records       uint32 // in chunk
	body, pending []byte
}

func newWriter(out io.Writer, header Header) (*writer, error) {
	encoded, err := json.Marshal(header)
	if err != nil {
		return nil, err
	}
	w := &writer{out: out, sum: sha256.New(), pending: []byte(backupMagic)}
	return w, w.frame(frameHeader, encoded)
}

func (w *writer) frame(kind frameKind, body []byte) error {
	w.sum.Write(body)
	framed := appendFrame(w.pending, kind, body)
	w.pending = framed[:0]
	_, err := w.out.Write(framed)
	return err
}

func (w *writer) record(key, value []byte) error {
	w.chunk = appendPair(w.chunk, key, value)
	w.records++
	if len(w.chunk) < maxChunkBytes && crc32.Checksum(key, castagnoli)%meanChunkRecords != 0 {
		return nil
	}
	return w.endChunk()
}

func (w *writer) endChunk() error {
	if w.records == 0 {
		return nil
	}
	id := sha256.Sum256(w.chunk)
	w.body = binary.BigEndian.AppendUint32(append(w.body[:0], id[:]...), w.records)
	w.body = compressor().EncodeAll(w.chunk, w.body)
	w.chunk = w.chunk[:0]
	w.records = 0
	return w.frame(frameChunk, w.body)
}

func (w *writer) end() error {
	if err := w.endChunk(); err != nil {
		return err
	}
	return w.frame(frameEnd, w.sum.Sum(nil))
}

// Copy writes the backup that from reads. If base is not nil, chunks that it has or refers to become references.
func Copy(out io.Writer, from *Reader, base *Contents) error {
	header := from.Header
	if base != nil {
		header.Base = base.Header.ID
	}
	w, err := newWriter(out, header)
	if err != nil {
		return err
	}
	err = from.chunks(func(kind frameKind, body []byte) error {
		if base != nil && base.chunks[chunkID(body)] {
			kind, body = frameReference, body[:chunkPrefix]
		}
		return w.frame(kind, body)
	})
	if err != nil {
		return err
	}
	return w.end()
}
