package fsm

import (
	"bytes"
	"encoding/binary"
	"errors"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// A cell that was restored from a backup has forgotten what happened afterwards, such as the revocation of a key. It copies that from the
// home's directory (api/cells/relearn.go). This file stores the copy, and lists the home's revocations. A route is the directory's key for a
// tenant's name, user or API key.

func (b *cellBatch) copyDirectory(c *command.CopyDirectory) Result {
	if b.state.cells.Self <= tenancy.HomeCell {
		return Result{Err: &command.InvalidError{Err: errors.New("only a cell other than the home copies from the directory")}}
	}
	for i := range c.Records {
		record := &c.Records[i]
		if len(record.Routes) == 0 || b.state.cells.LostAt(record.Tenant) == record.Epoch { // it may have been imported meanwhile
			b.records.System().Set(store.Cells, tenantKeyed(copiedRecordPrefix, record.Tenant), encodeSystemRecord(command.CopiedRecordFields, record.Fields))
		}
	}
	for _, revocation := range c.Revocations {
		b.keys.keepRevocation(revocation)
	}
	return Result{}
}

// Copied returns the record of a tenant that this cell has copied from the home; zero if there is none.
func (d Directory) Copied(id tenancy.ID) (record command.CopiedRecord, err error) {
	err = d.read(func(sys store.System) error {
		raw, found, err := sys.Read(store.Cells, tenantKeyed(copiedRecordPrefix, id))
		if err != nil || !found {
			return err
		}
		return decodeSystemRecord(bytes.Clone(raw), command.CopiedRecordFields, record.Fields)
	})
	return record, err
}

// CopiedTenants returns the tenants that have such a record.
func (d Directory) CopiedTenants() (ids []tenancy.ID, err error) {
	err = d.scanPrefix(store.Cells, copiedRecordPrefix, nil, func(rest, _ []byte) error {
		if len(rest) != 8 {
			return fields.Malformed("a copied record with a key of %d bytes", len(rest))
		}
		ids = append(ids, tenancy.IDFromNumber(binary.BigEndian.Uint64(rest)))
		return nil
	})
	return ids, err
}

// Revocations returns up to limit of the revocations that cells have published, in the order of their routes, beginning with from.
func (d Directory) Revocations(from tenancy.Route, limit int) (list []command.Revocation, err error) {
	positions := map[string]int{}
	err = d.scanPrefix(store.Directory, revokedPrefix, from[:], func(key, raw []byte) error {
		if len(list) == limit {
			return errStopLoading
		}
		var r command.Revocation
		copy(r.Key[:], key)
		err := decodeFinal(raw, &r.Final)
		positions[string(key)] = len(list)
		list = append(list, r)
		return err
	})
	if err != nil {
		return nil, err
	}
	// The key of an expiry is its time in 8 bytes, and then the route.
	err = d.scanPrefix(store.Directory, revokedExpiryPrefix, nil, func(rest, _ []byte) error {
		if i, listed := positions[string(rest[min(8, len(rest)):])]; listed {
			list[i].ExpiresAtMs = int64(binary.BigEndian.Uint64(rest))
		}
		return nil
	})
	return list, err
}

// scanPrefix visits the records with a prefix, from the one that continues with from, until visit returns errStopLoading. It passes
// their suffixes without the prefix.
func (d Directory) scanPrefix(kind store.SystemKind, prefix string, from []byte, visit func(rest, value []byte) error) error {
	err := d.read(func(sys store.System) error {
		return sys.Scan(kind, append([]byte(prefix), from...), func(suffix, value []byte) error {
			rest, within := bytes.CutPrefix(suffix, []byte(prefix))
			if !within {
				return errStopLoading
			}
			return visit(rest, value)
		})
	})
	if errors.Is(err, errStopLoading) {
		return nil
	}
	return err
}
