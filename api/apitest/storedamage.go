package apitest

import (
	"github.com/hivellm/nexus/scripts/test/storetest"
	"github.com/hivellm/nexus/tenancy"
)

// ChangeProperty changes one property in the store of a stopped node: in the first node record of a database that holds
// the string from, it is replaced by to, which has the same length. dir is the machine's directory.
func ChangeProperty(dir string, t tenancy.ID, db tenancy.DatabaseID, from, to string) error {
	return storetest.ReplaceText(dir, nil, t, db, from, to)
}
