package fsm

import (
	"errors"
	"fmt"
	"testing"

	"github.com/hivellm/nexus/tenancy"
)

func (r *rig) derive(id string, parent tenancy.KeyRecord, lifetimeMs int64) *CreateKey {
	record := tenantKey(id, parent.Tenant)
	record.ExpiresAtMs, record.Narrowing = r.timeMs+lifetimeMs, tenancy.Narrowing{Binding: parent.Narrowing.Binding, Parent: parent.ID}
	return &CreateKey{Header: r.header(), Record: record}
}

func TestDerivedKeys_AreBoundedAndDisplaceThoseThatEnded(t *testing.T) {
	r := newRig(t)
	tenant := r.tenant("acme")
	first, second, neighbour := tenantKey("first", tenant), tenantKey("second", tenant), tenantKey("other", r.tenant("other"))
	for _, key := range []tenancy.KeyRecord{first, second, neighbour} {
		r.must(&CreateKey{Header: r.header(), Record: key})
	}
	commands := []Command{r.derive("brief", first, 1000), r.derive("orphan", second, 1e9)}
	for i := len(commands); i < tenancy.MaxDerivedKeys; i++ {
		commands = append(commands, r.derive(fmt.Sprint(i), first, 1e9))
	}
	r.apply(commands...)
	r.refuse(r.derive("extra", first, 1e9), ErrTooManyDerivedKeys)
	r.must(r.derive("elsewhere", neighbour, 1e9))

	for name, end := range map[string]func(){
		"expired":  func() { r.timeMs += 1000 },
		"revoked":  func() { r.must(&RevokeKey{Header: r.header(), KeyID: tenantKey("7", tenant).ID}) },
		"orphaned": func() { r.must(&RevokeKey{Header: r.header(), KeyID: second.ID}) },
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
	r.must(&CreateKey{Header: r.header(), Record: parent})
	child := r.derive("child", parent, 1000)
	r.must(child)
	r.refuse(r.derive("grandchild", child.Record, 1000), ErrKeyUnknown)

	foreign := r.derive("foreign", parent, 1000)
	foreign.Record.Tenant = r.tenant("other")
	r.refuse(foreign, ErrKeyUnknown)
	wider := r.derive("wider", parent, 1000)
	wider.Record.Narrowing.Binding = tenancy.Binding{}
	if _, invalid := errors.AsType[*InvalidError](r.apply(wider)[0].Err); !invalid {
		t.Error("a key without its parent's binding was not refused")
	}
	r.must(&RevokeKey{Header: r.header(), KeyID: parent.ID})
	r.refuse(r.derive("late", parent, 1000), ErrKeyUnknown)
}
