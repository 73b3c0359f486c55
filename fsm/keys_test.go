package fsm

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/tenancy"
)

func (r *rig) derive(id string, parent tenancy.KeyRecord, lifetimeMs int64) *command.CreateKey {
	record := tenantKey(id, parent.Tenant)
	record.ExpiresAtMs, record.Narrowing = r.timeMs+lifetimeMs, tenancy.Narrowing{Binding: parent.Narrowing.Binding, Parent: parent.ID}
	return &command.CreateKey{Header: r.header(), Record: record}
}

func TestDerivedKeys_AreBoundedAndDisplaceThoseThatEnded(t *testing.T) {
	r := newRig(t)
	tenant := r.tenant("acme")
	r.must(&command.ChangeTenant{Header: r.header(), Tenant: tenant, Plan: &command.PlanLimits{Name: "free", Limits: noLimits()}})
	first, second, neighbour := tenantKey("first", tenant), tenantKey("second", tenant), tenantKey("other", r.tenant("other"))
	for _, key := range []tenancy.KeyRecord{first, second, neighbour} {
		r.must(&command.CreateKey{Header: r.header(), Record: key})
	}
	commands := []command.Command{r.derive("brief", first, 1000), r.derive("orphan", second, 1e9)}
	for i := len(commands); i < tenancy.MaxDerivedKeys; i++ {
		commands = append(commands, r.derive(fmt.Sprint(i), first, 1e9))
	}
	r.apply(commands...)
	r.refuse(r.derive("extra", first, 1e9), ErrTooManyDerivedKeys)
	r.must(r.derive("elsewhere", neighbour, 1e9))

	for name, end := range map[string]func(){
		"expired":  func() { r.timeMs += 1000 },
		"revoked":  func() { r.must(&command.RevokeKey{Header: r.header(), KeyID: tenantKey("7", tenant).ID}) },
		"orphaned": func() { r.must(&command.RevokeKey{Header: r.header(), KeyID: second.ID}) },
	} {
		end()
		r.must(r.derive(name, first, 1e9))
		r.refuse(r.derive("extra", first, 1e9), ErrTooManyDerivedKeys)
		if got := len(r.m.Registry().KeysOf(tenant)); got != 2+tenancy.MaxDerivedKeys {
			t.Errorf("after a key has %s: the tenant has %d keys, want %d", name, got, 2+tenancy.MaxDerivedKeys)
		}
	}
}

func TestDerivedKeys_NeedALiveParentThatIsNoNarrower(t *testing.T) {
	r := newRig(t)
	parent := tenantKey("parent", r.tenant("acme"))
	parent.Narrowing.Binding, _ = tenancy.NewBinding([]string{"sales"}, "")
	r.refuse(r.derive("early", parent, 1000), ErrKeyUnknown)
	r.must(&command.CreateKey{Header: r.header(), Record: parent})
	child := r.derive("child", parent, 1000)
	r.must(child)
	r.refuse(r.derive("grandchild", child.Record, 1000), ErrKeyUnknown)

	foreign := r.derive("foreign", parent, 1000)
	foreign.Record.Tenant = r.tenant("other")
	r.refuse(foreign, ErrKeyUnknown)
	wider := r.derive("wider", parent, 1000)
	wider.Record.Narrowing.Binding = tenancy.Binding{}
	if _, invalid := errors.AsType[*command.InvalidError](r.apply(wider)[0].Err); !invalid {
		t.Error("a key without its parent's binding was not refused")
	}
	r.must(&command.RevokeKey{Header: r.header(), KeyID: parent.ID})
	r.refuse(r.derive("late", parent, 1000), ErrKeyUnknown)
}

// TestDerivedKeys_AreRefusedExactlyAtTheLimit compares Apply, which uses an index, with a count of all keys.
func TestDerivedKeys_AreRefusedExactlyAtTheLimit(t *testing.T) {
	r, serial := newRig(t), 0
	next := func() string { serial++; return fmt.Sprint(serial, "x") }
	seed.Check(t, func(t *rapid.T) {
		tenant, limit := r.tenant(next()), 0
		for step := range 40 {
			registry, live := r.m.Registry(), 0
			keys := registry.KeysOf(tenant)
			var parents []tenancy.KeyRecord
			for _, key := range keys {
				if parent, derived := registry.Key(key.Narrowing.Parent); !derived && key.Live(r.timeMs) {
					parents = append(parents, key)
				} else if derived && key.Live(r.timeMs) && parent.Live(r.timeMs) {
					live++
				}
			}
			switch action, ms := rapid.IntRange(0, 9).Draw(t, "action"), rapid.Int64Range(1, 5).Draw(t, "ms"); {
			case step == 0 || action == 9:
				limit = rapid.IntRange(0, 6).Draw(t, "limit")
				r.must(&command.ChangeTenant{Header: r.header(), Tenant: tenant, Limits: &tenancy.Limits{MaxDerivedKeys: tenancy.LimitOf(uint64(limit))}})
			case len(parents) < 2:
				r.must(&command.CreateKey{Header: r.header(), Record: tenantKey(next(), tenant)})
			case action == 8:
				r.must(&command.RevokeKey{Header: r.header(), KeyID: rapid.SampledFrom(keys).Draw(t, "key").ID})
			case action == 7:
				r.must(&command.CreateKey{Header: r.header(), Record: tenantKey(next(), tenant), Rotation: &command.Rotation{KeyID: parents[0].ID, GraceMs: ms}})
			case action >= 5:
				r.timeMs++
			default:
				err := r.apply(r.derive(next(), rapid.SampledFrom(parents).Draw(t, "parent"), ms))[0].Err
				if (err == nil) != (live < limit) || err == nil && r.m.state.derived.counts[tenant] != live+1 {
					t.Fatalf("%d of %d keys are live: got %v, and %d are stored", live, limit, err, r.m.state.derived.counts[tenant])
				}
			}
		}
	})
}

func TestTemporaryKeys_AreDeletedOnceTheyHaveEnded(t *testing.T) {
	for level, want := range map[uint32]string{21: "[child expired lasting live next other revoked]", 22: "[child lasting live next other]"} {
		r, names := newRigAt(t, vfs.NewMem(), level), map[string]string{}
		tenant := r.tenant("acme")
		create := func(id, name string, lifetimeMs int64) tenancy.KeyRecord {
			key := tenantKey(id, tenant)
			if key.Name, key.CreatedAtMs, names[key.ID] = name, r.timeMs, id; lifetimeMs != 0 {
				key.ExpiresAtMs = r.timeMs + lifetimeMs
			}
			r.must(&command.CreateKey{Header: r.header(), Record: key})
			return key
		}
		create("expired", tenancy.TemporaryKeyName, 1000)
		create("live", tenancy.TemporaryKeyName, 1e9)
		create("other", "app", 1000)
		lasting := create("lasting", tenancy.TemporaryKeyName, 0)
		child := r.derive("child", lasting, 1000)
		child.Record.Name, names[child.Record.ID] = tenancy.TemporaryKeyName, "child"
		r.must(child)
		r.must(&command.RevokeKey{Header: r.header(), KeyID: lasting.ID})
		r.timeMs += 2000
		create("next", tenancy.TemporaryKeyName, 1000)
		revoked := create("revoked", tenancy.TemporaryKeyName, 1e9)
		r.must(&command.RevokeKey{Header: r.header(), KeyID: revoked.ID})
		var kept []string
		for _, key := range r.m.Registry().KeysOf(tenant) {
			kept = append(kept, names[key.ID])
		}
		if slices.Sort(kept); fmt.Sprint(kept) != want {
			t.Errorf("level %d keeps %v, want %s", level, kept, want)
		}
	}
}
