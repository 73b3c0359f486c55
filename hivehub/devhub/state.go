package devhub

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/tidwall/btree/v2"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// Maximum numbers of rows.
const (
	maxUsers       = 250_000
	maxKeysPerUser = 1_000
	maxTokens      = 16 // per user
	maxUsageRows   = 1_000_000
	maxAuditRows   = 10_000
)

type usageID struct{ cluster, user, period string }

type auditID struct{ cluster, node string }

// state is all data of the hub, built by applying changes in order. The hub's lock guards it.
type state struct {
	users         map[string]*userRow
	emails        map[string]string // email → user
	keys          map[string]*keyRow
	keysOf        map[string][]string // user → key ids in order of creation
	keyIDs        map[string]string   // a key's UUID → its id
	tokens        map[string]*tokenRow
	tokensOf      map[string][]string // user → hashes, oldest first
	usage         map[usageID]*usageRow
	lastState     map[string]tenancy.Usage // user → the last reported state
	lastCluster   map[string]string        // user → the cluster that reported it
	audit         map[auditID]*auditRow
	usersByChange btree.Map[uint64, string] // number of the last change → user
	keysByChange  btree.Map[uint64, string] // number of the last change → key
	changed       uint64                    // number of the last change
}

func newState() *state {
	return &state{
		users: map[string]*userRow{}, emails: map[string]string{}, keys: map[string]*keyRow{}, keysOf: map[string][]string{},
		keyIDs: map[string]string{},
		tokens: map[string]*tokenRow{}, tokensOf: map[string][]string{}, usage: map[usageID]*usageRow{},
		lastState: map[string]tenancy.Usage{}, lastCluster: map[string]string{}, audit: map[auditID]*auditRow{},
	}
}

// apply applies a change. It cannot fail: the change has been checked.
func (s *state) apply(c *change) {
	for i := range c.Users {
		s.putUser(&c.Users[i])
	}
	for i := range c.Keys {
		s.putKey(&c.Keys[i])
	}
	for i := range c.Tokens {
		s.putToken(&c.Tokens[i])
	}
	for i := range c.Usage {
		row := &c.Usage[i]
		s.usage[usageID{row.ClusterID, row.UserID, row.Period}] = row
		if row.State != (tenancy.Usage{}) || s.lastCluster[row.UserID] == row.ClusterID { // a cell that the tenant has left reports none
			s.lastState[row.UserID] = row.State
			s.lastCluster[row.UserID] = row.ClusterID
		}
	}
	for i := range c.Audit {
		row := &c.Audit[i]
		s.audit[auditID{row.ClusterID, row.NodeID}] = row
	}
}

func (s *state) putUser(row *userRow) {
	if old := s.users[row.ID]; old != nil {
		s.usersByChange.Delete(old.Changed)
	}
	s.users[row.ID] = row
	s.emails[row.Email] = row.ID
	s.usersByChange.Set(row.Changed, row.ID)
	s.changed = max(s.changed, row.Changed)
}

func (s *state) putKey(row *keyRow) {
	old := s.keys[row.KeyID]
	if old != nil {
		s.keysByChange.Delete(old.Changed)
	}
	if old != nil && old.UserID != row.UserID {
		s.keysOf[old.UserID] = slices.DeleteFunc(s.keysOf[old.UserID], func(id string) bool { return id == row.KeyID })
	}
	if old == nil || old.UserID != row.UserID {
		s.keysOf[row.UserID] = append(s.keysOf[row.UserID], row.KeyID)
		s.keyIDs[uuidOf(row.KeyID)] = row.KeyID
	}
	s.keys[row.KeyID] = row
	s.keysByChange.Set(row.Changed, row.KeyID)
	s.changed = max(s.changed, row.Changed)
}

func (s *state) putToken(row *tokenRow) {
	if !row.Gone {
		s.tokens[row.Hash] = row
		s.tokensOf[row.UserID] = append(s.tokensOf[row.UserID], row.Hash)
		return
	}
	delete(s.tokens, row.Hash)
	s.tokensOf[row.UserID] = slices.DeleteFunc(s.tokensOf[row.UserID], func(hash string) bool { return hash == row.Hash })
}

// writeLines writes the state as a minimal list of changes, for a rewritten journal. Usage is ordered so that a user's
// latest period comes last, which restores lastState.
func (s *state) writeLines(write func([]byte) error) error {
	put := func(c change) error {
		text, err := json.Marshal(c)
		if err != nil {
			return err
		}
		return write(text)
	}
	var faults []error
	for id := range s.usersByChange.Values() {
		faults = append(faults, put(change{Users: []userRow{*s.users[id]}}))
	}
	for _, id := range slices.Sorted(maps.Keys(s.keysOf)) { // in order of creation
		for _, key := range s.keysOf[id] {
			faults = append(faults, put(change{Keys: []keyRow{*s.keys[key]}}))
		}
	}
	for _, id := range slices.Sorted(maps.Keys(s.tokensOf)) {
		for _, hash := range s.tokensOf[id] {
			faults = append(faults, put(change{Tokens: []tokenRow{*s.tokens[hash]}}))
		}
	}
	for _, row := range s.usageRows("") {
		faults = append(faults, put(change{Usage: []usageRow{row}}))
	}
	for _, id := range slices.SortedFunc(maps.Keys(s.audit), func(a, b auditID) int {
		return cmp.Or(cmp.Compare(a.cluster, b.cluster), cmp.Compare(a.node, b.node))
	}) {
		faults = append(faults, put(change{Audit: []auditRow{*s.audit[id]}}))
	}
	return firstError(faults)
}

func firstError(faults []error) error {
	for _, err := range faults {
		if err != nil {
			return err
		}
	}
	return nil
}

// usageRows returns the reports of a user, or of all users for "", ordered by period, user and cluster.
func (s *state) usageRows(user string) []usageRow {
	rows := make([]usageRow, 0)
	for _, row := range s.usage {
		if user == "" || row.UserID == user {
			rows = append(rows, *row)
		}
	}
	slices.SortFunc(rows, func(a, b usageRow) int {
		return cmp.Or(cmp.Compare(a.Period, b.Period), cmp.Compare(a.UserID, b.UserID), cmp.Compare(a.ClusterID, b.ClusterID))
	})
	return rows
}

// quota returns a user's current quota. It has only the limits that were set here, so that the cluster's plan provides the others.
func (s *state) quota(user *userRow, now time.Time) hivehub.Quota {
	o := user.Overrides
	used := s.lastState[user.ID]
	quota := hivehub.Quota{
		UserID:              user.ID,
		MaxNodes:            o.MaxNodes,
		MaxRelationships:    o.MaxRelationships,
		MaxGraphStorageMB:   o.MaxGraphStorageMB,
		RequestsPerSecond:   o.RequestsPerSecond,
		Burst:               o.Burst,
		RequestsPerMonth:    o.RequestsPerMonth,
		WritesPerMonth:      o.WritesPerMonth,
		MaxDatabases:        o.MaxDatabases,
		MaxQueryMs:          o.MaxQueryMs,
		MaxResultRows:       o.MaxResultRows,
		MaxQueryMemoryBytes: o.MaxQueryMemoryBytes,
		NodesUsed:           hivehub.Figure(used.Nodes),
		RelationshipsUsed:   hivehub.Figure(used.Relationships),
		StorageUsedMB:       hivehub.Figure(used.Bytes) / bytesPerMB,
		LimitVersion:        user.LimitVersion,
		Plan:                user.Plan,
		Status:              user.Status,
		Period:              now.UTC().Format("2006-01"),
		ResetsAt:            nextMonth(now),
	}
	for _, figure := range []struct{ set, show *hivehub.Figure }{
		{o.NodesUsed, &quota.NodesUsed}, {o.RelationshipsUsed, &quota.RelationshipsUsed}, {o.StorageUsedMB, &quota.StorageUsedMB},
	} {
		if figure.set != nil {
			*figure.show = *figure.set
		}
	}
	if o.Period != "" {
		quota.Period = o.Period
	}
	if !o.ResetsAt.IsZero() {
		quota.ResetsAt = o.ResetsAt
	}
	return quota
}

// nextMonth returns the beginning of the next month.
func nextMonth(now time.Time) time.Time {
	now = now.UTC()
	return time.Date(now.Year(), now.Month()+1, 1, 0, 0, 0, 0, time.UTC)
}
