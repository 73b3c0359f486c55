package attribution

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/tenancy"
)

// A field that is added to a record must be recorded in fields.go, or be left out here on purpose.
func TestFields_EachFieldOfARecordIsDecided(t *testing.T) {
	for record, decided := range map[reflect.Type]struct{ recorded, leftOut string }{
		reflect.TypeFor[tenancy.Account](): {
			"Cypher DefaultBurst Explicit ID Isolation Limits MaxDatabaseBytes Name Operator Plan Status UserID", "Admission CreatedAtMs Identity LimitVersion",
		},
		reflect.TypeFor[tenancy.KeyRecord](): {
			"AllowedFunctions ExpiresAtMs GraceUntilMs ID Kind Name Narrowing RevokedAtMs Role Tenant", "AuthVersion CreatedAtMs SecretSHA256",
		},
		reflect.TypeFor[tenancy.Narrowing](): {"Binding HubID Parent", ""},
		reflect.TypeFor[tenancy.Plan]():      {"Limits Name", ""},
		reflect.TypeFor[tenancy.Cell]():      {"CapacityBytes ClusterID Dedicated Labels Name State", "Addresses Authority ID RemovedNodes Revision"},
	} {
		for field := range record.Fields() {
			if !slices.Contains(strings.Fields(decided.recorded+" "+decided.leftOut), field.Name) {
				t.Errorf("%s.%s is neither recorded in the audit log nor left out on purpose", record, field.Name)
			}
		}
	}
}
