package fsm

import (
	"runtime"
	"slices"
	"testing"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

func allocatedBy(work func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	work()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

// A restored cell serves nobody until the home has answered for all its keys, within the time limit of one call.
func TestDirectory_AnswersForManyKeysInProportion(t *testing.T) {
	const count, bytesPerKey = 1000, 10 << 10 // the tenant's record has over 100 KB, so no key may decode it
	r := newRig(t)
	r.becomeHomeOfAnOpenCell()
	account := tenancy.Account{ID: tenancy.IDFromNumber(100), Name: "shop", Identity: tenancy.NewIdentity("shop"), Status: tenancy.StatusActive, Plan: tenancy.PlanUnlimited, Limits: noLimits()}
	admission := command.Admission{Account: account, Cell: 2}
	var own, foreign []TenantKey
	for i := range count {
		key := tenantKey(numberedKey(i), account.ID)
		admission.Keys = append(admission.Keys, key)
		own = append(own, TenantKey{key.ID, account.ID})
		foreign = append(foreign, TenantKey{key.ID, tenancy.IDFromNumber(101)})
	}
	r.admitElsewhere(admission)
	wantShared := func(keys []TenantKey, want bool) func() {
		return func() {
			if shared, err := r.m.Directory().SharedKeys(keys); err != nil || len(shared) != count || slices.Contains(shared, !want) {
				t.Errorf("not all of %d keys are reported as shared = %v: %v", count, want, err)
			}
		}
	}
	for what, allocated := range map[string]uint64{
		"own keys":    allocatedBy(wantShared(own, false)),
		"shared keys": allocatedBy(wantShared(foreign, true)),
		"the import of the lost tenant": allocatedBy(func() {
			if _, err := r.m.Directory().CheckAdmission(&admission); err != nil {
				t.Error(err)
			}
		}),
	} {
		if allocated > count*bytesPerKey {
			t.Errorf("%s: %d keys allocate %d bytes", what, count, allocated)
		}
	}
}
