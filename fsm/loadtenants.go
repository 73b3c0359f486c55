package fsm

import (
	"encoding/binary"
	"errors"
	"fmt"
	"runtime"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// loadTenants reads every tenant with its databases and totals. With many tenants this is most of the start-up time, so
// each processor reads a range of tenant numbers. The clock must already be loaded.
func (st *state) loadTenants(s *store.Store, applied uint64) error {
	ranges := make([]tenantRange, runtime.GOMAXPROCS(0))
	each := st.clock.nextTenant/uint64(len(ranges)) + 1
	var parts errgroup.Group
	for i := range ranges {
		r := &ranges[i]
		r.from = uint64(i) * each
		r.below = uint64(i+1) * each
		parts.Go(func() error { return r.load(s, applied) })
	}
	if err := parts.Wait(); err != nil {
		return err
	}
	for i := range ranges {
		for _, t := range ranges[i].tenants {
			st.putTenant(t)
			if t.account.Status != tenancy.StatusDeleted || !t.dropped() { // a deleted user's tenant keeps its name with its data
				st.names.Set(t.account.Name, t.account.ID.Number())
			}
		}
	}
	return nil
}

func newTenant(account *tenancy.Account) *tenant {
	return &tenant{account: account, usage: &usageCell{}, idempotency: &idempotencyTotals{}, memory: &tenantMemory{}}
}

// tenantRange loads the tenants whose numbers are in the half-open range [from, below).
type tenantRange struct {
	from, below uint64
	tenants     []*tenant
}

func (r *tenantRange) load(s *store.Store, applied uint64) error {
	err := r.scan(s.System(), store.Tenants, func(_, value []byte) error {
		account, err := tenancy.DecodeAccount(value)
		r.tenants = append(r.tenants, newTenant(account))
		return err
	})
	if err != nil {
		return err
	}
	rest := r.tenants // tenants whose databases may still follow
	err = r.scan(s.System(), store.Databases, func(suffix, value []byte) error {
		number := binary.BigEndian.Uint64(suffix)
		rest = tenantsFrom(rest, number)
		if len(rest) == 0 || rest[0].account.ID.Number() != number {
			return fields.Malformed("a database belongs to a tenant that does not exist")
		}
		return rest[0].loadDatabase(suffix[8:], value, applied)
	})
	if err != nil {
		return err
	}
	for _, t := range r.tenants {
		if err := t.loadUsage(s, applied); err != nil {
			return err
		}
	}
	return r.loadIdempotency(s.System())
}

// scan visits the records of a kind that belong to the range's tenants. Their suffixes begin with the tenant's number.
func (r *tenantRange) scan(sys store.System, kind store.SystemKind, fn func(suffix, value []byte) error) error {
	err := sys.Scan(kind, binary.BigEndian.AppendUint64(nil, r.from), func(suffix, value []byte) error {
		if len(suffix) < 8 {
			return fields.Malformed("a tenant's key of %d bytes", len(suffix))
		}
		if binary.BigEndian.Uint64(suffix) >= r.below {
			return errStopLoading
		}
		return fn(suffix, value)
	})
	if errors.Is(err, errStopLoading) {
		return nil
	}
	return err
}

// loadIdempotency reads the totals of the tenants that have idempotency records. The records stay in the store, and
// tenants without any cost nothing.
func (r *tenantRange) loadIdempotency(sys store.System) error {
	for rest := r.tenants; len(rest) > 0; {
		suffix, value, err := firstSystemRecord(sys, store.IdempotencyRecords, tenantSuffix(rest[0].account.ID))
		if err != nil || suffix == nil {
			return err
		}
		if len(suffix) != 8 {
			return fields.Malformed("idempotency records without their tenant's totals")
		}
		number := binary.BigEndian.Uint64(suffix)
		rest = tenantsFrom(rest, number)
		if len(rest) > 0 && rest[0].account.ID.Number() == number {
			if *rest[0].idempotency, err = decodeIdempotencyTotals(value); err != nil {
				return err
			}
			rest = rest[1:]
		}
	}
	return nil
}

// tenantsFrom skips the tenants below a number.
func tenantsFrom(tenants []*tenant, number uint64) []*tenant {
	for len(tenants) > 0 && tenants[0].account.ID.Number() < number {
		tenants = tenants[1:]
	}
	return tenants
}

// loadDatabase decodes a record of the tenant's databases: the next free number, its restores, its history, or a database.
func (t *tenant) loadDatabase(suffix, value []byte, applied uint64) error {
	switch len(suffix) {
	case 0:
		return t.decodeNext(value)
	case 1:
		var err error
		t.restores, err = decodeRestores(value)
		return err
	case len(historySuffix):
		t.history = &history{}
		return decodeSystemRecord(value, historyFields, t.history.fields)
	case 4:
		number := tenancy.DatabaseID(binary.BigEndian.Uint32(suffix))
		info, err := decodeDatabase(number, value)
		if err != nil {
			return err
		}
		p := place{t.account.ID, number}
		t.databases = append(t.databases, newDatabase(p, t.memory, info, &version{index: applied}))
		return nil
	}
	return fields.Malformed("a database's key of %d bytes", 8+len(suffix))
}

func (t *tenant) decodeNext(value []byte) error {
	if len(value) != 4 {
		return fields.Malformed("a next database number of %d bytes", len(value))
	}
	t.nextDatabase = binary.BigEndian.Uint32(value)
	return nil
}

// loadUsage reads the databases' meta records and adds up the totals of the live ones.
func (t *tenant) loadUsage(s *store.Store, applied uint64) error {
	var usage tenancy.Usage
	for _, d := range t.databases {
		meta, err := graph.LoadMeta(s.Space(d.place.tenant, d.place.database))
		if err != nil {
			return fmt.Errorf("database %s of tenant %s: %w", d.Name, d.place.tenant, err)
		}
		d.published.Store(&version{meta: meta, index: applied, memoryBytes: graph.EstimateMemory(meta)})
		if t.isLive(d) {
			usage = usage.Plus(usageOf(meta))
			usage.Databases++
		}
	}
	t.usage.working = usage
	t.usage.publish()
	return nil
}

func usageOf(m graph.Meta) tenancy.Usage {
	return tenancy.Usage{Nodes: m.Nodes, Relationships: m.Relationships, Bytes: m.Bytes}
}
