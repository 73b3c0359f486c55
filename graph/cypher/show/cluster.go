package show

import (
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// member is a live node, which a user knows by its Bolt address only.
type member struct{ address, hosting value.Value }

func liveMembers(d fn.Deployment) (all []member) {
	var names []string
	for _, database := range d.Databases() {
		names = append(names, database.Name)
	}
	addresses, _ := d.BoltAddresses()
	for _, address := range addresses {
		all = append(all, member{value.String(address), texts(names...)})
	}
	return all
}

func memberAddress(m member) value.Value { return m.address }

func hosting(m member) value.Value { return m.hosting }

var servers = source[member]{
	rows: served(liveMembers),
	columns: []column[member]{
		{"serverId", false, memberAddress},
		{"name", true, memberAddress},
		{"address", true, memberAddress},
		{"httpAddress", false, nil},
		{"httpsAddress", false, nil},
		{"state", true, constant[member](value.String("Enabled"))},
		{"health", true, constant[member](value.String("Available"))},
		{"hosting", true, hosting},
		{"requestedHosting", false, hosting},
		{"tags", false, constant[member](value.List(nil))},
		{"allowedDatabases", false, constant[member](value.List(nil))},
		{"deniedDatabases", false, constant[member](value.List(nil))},
		{"modeConstraint", false, constant[member](value.String("NONE"))},
		{"version", false, nil},
	},
}
