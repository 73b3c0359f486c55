package devhub

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// pageRows and pageBytes limit a page of changes. Even with duplicate rows, it stays below the contract's 1 MiB.
	pageRows  = 500
	pageBytes = 400 << 10
	// rowBytes is an upper estimate for a user; keyBytes for a key without its functions.
	rowBytes = 1 << 10
	keyBytes = 1 << 10

	maxID    = 128
	maxProof = 4096
)

func (h *Hub) health(*request) (int, any, error) {
	return http.StatusOK, map[string]string{"status": "ok"}, nil
}

// findUser returns a copy of a user and the current quota.
func (h *Hub) findUser(id string) (userRow, hivehub.Quota, error) {
	var row userRow
	var quota hivehub.Quota
	found := false
	h.read(func(s *state) {
		if user := s.users[id]; user != nil {
			row = *user
			quota = s.quota(user, h.now())
			found = true
		}
	})
	if !found {
		return userRow{}, hivehub.Quota{}, refuse(http.StatusNotFound, "unknown user")
	}
	return row, quota, nil
}

func (h *Hub) userDatabases(q *request) (int, any, error) {
	user, quota, err := h.findUser(q.PathValue("userId"))
	if err != nil {
		return 0, nil, err
	}
	return http.StatusOK, hivehub.UserDatabases{UserID: user.ID, Quota: quota, Databases: []string{"default"}}, nil
}

func (h *Hub) userQuota(q *request) (int, any, error) {
	_, quota, err := h.findUser(q.PathValue("userId"))
	return http.StatusOK, quota, err
}

// usersPage is a page of changes; withFaults simulates faults in it.
type usersPage struct {
	Users []hivehub.User `json:"users"`
	Next  hivehub.Cursor `json:"next"`
}

func (p usersPage) withFaults(twice, reversed bool) any {
	p.Users = applyFaults(p.Users, twice, reversed)
	return p
}

type keysPage struct {
	Keys []hivehub.Key  `json:"keys"`
	Next hivehub.Cursor `json:"next"`
}

func (p keysPage) withFaults(twice, reversed bool) any {
	p.Keys = applyFaults(p.Keys, twice, reversed)
	return p
}

func applyFaults[Row any](rows []Row, twice, reversed bool) []Row {
	rows = slices.Clone(rows)
	if twice {
		rows = append(rows, rows...)
	}
	if reversed {
		slices.Reverse(rows)
	}
	return rows
}

// cursor returns the cursor of a position. It contains the hub's id, so that cursors of other hubs are rejected.
func (h *Hub) cursor(place uint64) hivehub.Cursor {
	return hivehub.Cursor(h.journal.instance + "-" + strconv.FormatUint(place, 10))
}

func (h *Hub) parseCursor(s *state, q *request) (uint64, error) {
	query := q.URL.Query()
	if len(query) != 1 || len(query["since"]) != 1 {
		return 0, refuse(http.StatusBadRequest, "exactly one query parameter is required: since, with a cursor or empty for the beginning")
	}
	text := query["since"][0]
	if text == "" {
		return 0, nil
	}
	instance, digits, _ := strings.Cut(text, "-")
	place, err := strconv.ParseUint(digits, 10, 64)
	if err != nil || instance != h.journal.instance || place > s.changed {
		return 0, refuse(http.StatusBadRequest, "the cursor belongs to another hub: start again with an empty one")
	}
	return place, nil
}

func (h *Hub) changedUsers(q *request) (int, any, error) {
	page := usersPage{Users: []hivehub.User{}}
	var fault error
	h.read(func(s *state) {
		place, err := h.parseCursor(s, q)
		fault = err
		if err != nil {
			return
		}
		for at, id := range s.usersByChange.Ascend(place + 1) {
			if len(page.Users) >= pageRows || len(page.Users)*rowBytes >= pageBytes {
				break
			}
			user := s.users[id]
			page.Users = append(page.Users, hivehub.User{
				UserID: user.ID, Email: user.Email, Plan: user.Plan, Status: user.Status, Quota: s.quota(user, h.now()),
			})
			place = at
		}
		page.Next = h.cursor(place)
	})
	return http.StatusOK, page, fault
}

func (h *Hub) changedKeys(q *request) (int, any, error) {
	page := keysPage{Keys: []hivehub.Key{}}
	var fault error
	h.read(func(s *state) {
		place, err := h.parseCursor(s, q)
		fault = err
		if err != nil {
			return
		}
		size := 0
		for at, id := range s.keysByChange.Ascend(place + 1) {
			row := s.keys[id]
			size += keySize(&row.Key)
			if len(page.Keys) >= pageRows || len(page.Keys) > 0 && size > pageBytes {
				break
			}
			page.Keys = append(page.Keys, row.Key)
			place = at
		}
		page.Next = h.cursor(place)
	})
	return http.StatusOK, page, fault
}

// keySize returns an upper estimate of a key's size in a page.
func keySize(key *hivehub.Key) int {
	size := keyBytes
	if key.AllowedFunctions != nil {
		for _, name := range *key.AllowedFunctions {
			size += len(name) + 3
		}
	}
	return size
}

func (h *Hub) getKey(q *request) (int, any, error) {
	id := q.PathValue("keyId")
	if err := tenancy.CheckKeyID(id); err != nil {
		return 0, nil, refuse(http.StatusBadRequest, "invalid key id").with(err.Error())
	}
	var row *keyRow
	h.read(func(s *state) { row = s.keys[id] })
	if row == nil {
		return 0, nil, refuse(http.StatusNotFound, "unknown key")
	}
	return http.StatusOK, row.Key, nil
}

// acceptedSeq is the response to a report.
type acceptedSeq struct {
	AcceptedSeq uint64 `json:"accepted_seq"`
	UserID      string `json:"user_id,omitempty"`
}

// takeUsage keeps the report with the highest seq. Reports that contradict cumulative totals are rejected.
func (h *Hub) takeUsage(q *request) (int, any, error) {
	var report struct {
		hivehub.UsageReport
		Totals *hivehub.UsageTotals `json:"totals"`
		State  *tenancy.Usage       `json:"state"`
	}
	if err := q.decode(&report); err != nil {
		return 0, nil, err
	}
	if report.Totals == nil || report.State == nil {
		return 0, nil, refuse(http.StatusUnprocessableEntity, "totals and state are required")
	}
	row := report.UsageReport
	row.Totals = *report.Totals
	row.State = *report.State
	if err := checkUsage(&row); err != nil {
		return 0, nil, err
	}
	accepted := row.Seq
	err := h.write(func(s *state) (*change, error) {
		if s.users[row.UserID] == nil {
			return nil, refuse(http.StatusNotFound, "unknown user")
		}
		id := usageID{row.ClusterID, row.UserID, row.Period}
		known := s.usage[id]
		if known == nil {
			if len(s.usage) >= maxUsageRows {
				return nil, refuse(http.StatusServiceUnavailable, "the hub has reached its maximum number of usage rows")
			}
			return &change{Usage: []usageRow{row}}, nil
		}
		accepted = max(known.Seq, row.Seq)
		switch {
		case row.Seq < known.Seq:
			return nil, nil
		case row.Seq == known.Seq && row.Totals != known.Totals:
			return nil, refuse(http.StatusUnprocessableEntity, "seq %d was already reported with different totals", row.Seq)
		case row.Seq == known.Seq:
			return nil, nil
		case decreased(known.Totals, row.Totals):
			return nil, refuse(http.StatusUnprocessableEntity, "totals are cumulative, but one is lower than in seq %d", known.Seq)
		}
		return &change{Usage: []usageRow{row}}, nil
	})
	return http.StatusOK, acceptedSeq{accepted, row.UserID}, err
}

func checkUsage(row *usageRow) error {
	if err := hivehub.CheckPeriod(row.Period); err != nil {
		return refuse(http.StatusUnprocessableEntity, "period is invalid").with(err.Error())
	}
	if row.Seq == 0 || !validID(row.ClusterID) || !validID(row.UserID) {
		return refuse(http.StatusUnprocessableEntity, "cluster_id, user_id and a positive seq are required")
	}
	return nil
}

// decreased reports whether any total is lower than before.
func decreased(before, after hivehub.UsageTotals) bool {
	return after.Requests < before.Requests || after.Reads < before.Reads || after.Writes < before.Writes || after.RowsOut < before.RowsOut ||
		after.BytesIn < before.BytesIn || after.BytesOut < before.BytesOut || after.ComputeMs < before.ComputeMs
}

// takeAudit keeps the head with the highest seq of each node. A different root with the same seq is rejected.
func (h *Hub) takeAudit(q *request) (int, any, error) {
	var row auditRow
	if err := q.decode(&row); err != nil {
		return 0, nil, err
	}
	if !validID(row.ClusterID) || !validID(row.NodeID) || row.Root == "" || row.Signature == "" ||
		len(row.Root) > maxProof || len(row.Signature) > maxProof {
		return 0, nil, refuse(http.StatusUnprocessableEntity, "cluster_id, node_id, root and signature are required")
	}
	accepted := row.Seq
	err := h.write(func(s *state) (*change, error) {
		known := s.audit[auditID{row.ClusterID, row.NodeID}]
		if known == nil && len(s.audit) >= maxAuditRows {
			return nil, refuse(http.StatusServiceUnavailable, "the hub has reached its maximum number of audit heads")
		}
		if known != nil {
			accepted = max(known.Seq, row.Seq)
			switch {
			case row.Seq < known.Seq || row == *known:
				return nil, nil
			case row.Seq == known.Seq:
				return nil, refuse(http.StatusConflict, "seq %d was already reported with a different root", row.Seq)
			}
		}
		return &change{Audit: []auditRow{row}}, nil
	})
	return http.StatusOK, acceptedSeq{AcceptedSeq: accepted}, err
}

// validID reports whether a text can be the id of a cluster, node or user.
func validID(text string) bool { return text != "" && len(text) <= maxID && visible(text) }
