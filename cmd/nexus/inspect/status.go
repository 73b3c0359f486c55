package inspect

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/output"
	"github.com/hivellm/nexus/raft/reserve"
	"github.com/hivellm/nexus/raft/survey"
)

// StatusPath is the route that answers with a Status.
const StatusPath = "/cluster/status"

// Status is the state of a cluster as one node sees it.
type Status struct {
	ClusterID         string `json:"cluster_id"`
	Leader            string
	Term              uint64
	CommitIndex       uint64 `json:"commit_index"`
	Quorum, Stale     bool
	FailuresTolerated int `json:"failures_tolerated"`
	Condition         health.Condition
	Summary, Next     string
	Nodes             []Node
	Level             uint32 `json:"feature_level"`
	PossibleLevel     uint32 `json:"possible_feature_level"`
	Unreadable        struct {
		Count uint64
		Last  []struct{ Index uint64 }
	} `json:"unreadable_commands"`
	Backups *types.Backups
	HiveHub types.Hub
	Cell    string
}

// Node is a member in a Status.
type Node struct {
	ID, Name, HTTP, Peer, State, Role string
	Version, Revision, Note           string
	Stalled                           bool
	Applied                           uint64 `json:"applied_index"`
	Behind                            uint64
	LastContactMs                     *int64 `json:"last_contact_ms"`
	Disk                              reserve.State
	DiskFree                          uint64 `json:"disk_free_bytes"`
	Resident                          uint64 `json:"resident_bytes"`
	Level                             uint32 `json:"feature_level"`
	CertificateDays                   *int64 `json:"certificate_days_left"`
	AuthorityDays                     *int64 `json:"authority_days_left"`
}

// ParseStatus decodes an answer.
func ParseStatus(answer []byte) (s Status, err error) {
	if err := json.Unmarshal(answer, &s); err != nil {
		return s, fmt.Errorf("unexpected response to GET %s: %w", StatusPath, err)
	}
	return s, nil
}

func (n Node) member() survey.Member {
	return survey.Member{ID: n.ID, Name: n.Name, Peer: n.Peer, State: n.State, Voter: n.Role != survey.RoleLearner}
}

// Table has a row for each node.
func (s Status) Table() (output.Table, error) {
	table := output.Table{Columns: []string{"name", "id", "address", "state", "role", "term", "applied", "behind", "last contact", "version",
		"disk free", "resident", "certificate"}}
	for _, n := range s.Nodes {
		state := n.State
		contact := "never"
		certificate := "-"
		applied := "-"
		behind := "-"
		free := "-"
		resident := "-"
		if n.State == survey.StateAlive {
			applied = fmt.Sprint(n.Applied)
			behind = fmt.Sprint(n.Behind)
			free = health.Size(n.DiskFree)
			resident = health.Size(n.Resident)
			if n.Stalled {
				state = "stalled"
			}
		}
		if n.LastContactMs != nil {
			contact = fmt.Sprintf("%d ms", *n.LastContactMs)
		}
		if n.CertificateDays != nil && n.AuthorityDays != nil {
			certificate = fmt.Sprintf("%d days", min(*n.CertificateDays, *n.AuthorityDays))
		}
		table.Rows = append(table.Rows, []string{cmp.Or(n.Name, "-"), n.ID, cmp.Or(n.HTTP, "-"), state, n.Role, fmt.Sprint(s.Term), applied, behind, contact,
			cmp.Or(health.Build(n.Version, n.Revision), "-"), free, resident, certificate})
	}
	return table, nil
}

// Sentence returns the summary with the next step.
func (s Status) Sentence() string { return health.Summary{Text: s.Summary, Next: s.Next}.String() }

// Notes returns the lines between the table and the sentence.
func (s Status) Notes() []string {
	notes := []string{fmt.Sprintf("cluster %s, term %d, commit index %d, quorum %t, failures tolerated %d",
		s.ClusterID, s.Term, s.CommitIndex, s.Quorum, s.FailuresTolerated)}
	if s.Cell != "" {
		notes = append(notes, fmt.Sprintf(`this is cell %s: "nexus cell ls" lists the others, and --cell shows one`, s.Cell))
	}
	if s.Stale {
		notes = append(notes, "stale: the responding node has no contact with a leader and reports only its local view")
	}
	if s.HiveHub.Problem != "" {
		notes = append(notes, s.HiveHub.Problem)
	}
	if s.Level > 0 && s.PossibleLevel > s.Level {
		notes = append(notes, fmt.Sprintf("all nodes support a higher feature level than %d: run nexus upgrade finalize", s.Level))
	}
	if last := s.Unreadable.Last; len(last) > 0 {
		notes = append(notes, fmt.Sprintf("%d malformed commands in the log had no effect on any node; the last one is in entry %d",
			s.Unreadable.Count, last[len(last)-1].Index))
	}
	for _, n := range s.Nodes {
		if n.Note != "" && !strings.Contains(s.Next, n.member().Title()+" "+n.Note) {
			notes = append(notes, fmt.Sprintf("%s %s %s", n.Role, n.member().Title(), n.Note))
		}
	}
	return append(notes, backupNotes(s.Backups)...)
}
