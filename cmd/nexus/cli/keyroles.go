package cli

import (
	"encoding/json"
	"encoding/json/jsontext"
	"strings"

	"github.com/spf13/pflag"
)

// keyRole holds the flags that give a new key a data role.
type keyRole struct {
	role, attributes string
}

func (r *keyRole) register(flags *pflag.FlagSet) {
	flags.StringVar(&r.role, "data-role", "", "the key only reads, and sees only what this `ROLE` grants")
	flags.StringVar(&r.attributes, "attributes", "", "with --data-role: a JSON `OBJECT` of strings, integers or lists of those, for auth.attribute()")
}

// fields returns the flags as a request has them. A role that is given but empty is sent, since an absent one shows everything.
func (r *keyRole) fields(flags *pflag.FlagSet) (role *string, attributes map[string]any, err error) {
	if flags.Changed("data-role") {
		role = &r.role
	}
	if !flags.Changed("attributes") {
		return role, nil, nil
	}
	decoder := json.NewDecoder(strings.NewReader(r.attributes))
	decoder.UseNumber() // a float would round a large id
	if !jsontext.Value(r.attributes).IsValid() || decoder.Decode(&attributes) != nil || attributes == nil {
		return nil, nil, usage(`--attributes must be a JSON object that repeats no name, such as '{"user": "ann"}'`)
	}
	return role, attributes, nil
}

// pausedRolesNote is the note of the commands that restore a database with data roles. It takes the database's name.
const pausedRolesNote = "database %s has data roles. Each is paused unless it was active there with the same rules just before: " +
	"its keys get 403 until its tenant checks SHOW ROLES and runs CALL db.roles.resume(role) there"

// clusterRolesPaused is the note of the commands that restore or recover a cluster.
const clusterRolesPaused = "if tenants have data roles, those are paused: their keys get 403 until CALL db.roles.resume(role) runs in their database"
