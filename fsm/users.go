package fsm

import (
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// A cluster has at most one tenant of a HiveHub user, and state.users leads to it. A diverged copy is not that tenant: its account still
// names the user, who may have another tenant beside it.

func (st *state) indexUser(account *tenancy.Account) {
	if account.UserID != "" {
		st.users.Set(account.UserID, account.ID.Number())
	}
}

func (st *state) unindexUser(account *tenancy.Account) {
	if number, indexed := st.users.Get(account.UserID); indexed && number == account.ID.Number() {
		st.users.Delete(account.UserID)
	}
}

// indexUsers follows the loading of the tenants and their residences.
func (st *state) indexUsers() {
	st.tenants.Scan(func(_ uint64, t *tenant) bool {
		if (t.account.Status != tenancy.StatusDeleted || !t.dropped()) && t.phase() != tenancy.PhaseDiverged {
			st.indexUser(t.account)
		}
		return true
	})
}

// tenantOfUser returns the number of a user's tenant. Below command.LevelIdentities a diverged copy counts as one.
func (b *batchContext) tenantOfUser(userID string) (number uint64, found bool) {
	if number, found = b.state.users.Get(userID); found || userID == "" || b.atLevel(command.LevelIdentities) {
		return number, found
	}
	b.state.cells.diverged.Scan(func(diverged uint64, _ struct{}) bool {
		if t, _ := b.state.tenants.Get(diverged); t.account.UserID == userID && !t.dropped() {
			number = diverged
			found = true
		}
		return !found
	})
	return number, found
}

// reinstateUser gives a diverged copy its user back when the copy becomes a tenant. If another tenant has that user, the copy has none.
func (b *tenantBatch) reinstateUser(t *tenant) {
	if _, taken := b.state.users.Get(t.account.UserID); taken {
		account := *t.account
		account.UserID = ""
		t = t.with(func(t *tenant) { t.account = &account })
		b.must(b.set(t))
	}
	b.state.indexUser(t.account)
}
