package changes

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// maxListed bounds the databases of one answer.
const maxListed = 1000

// A position is a hash of the history in which its log index counts, and a fsm.FeedMark.
const positionBytes = 8 + 8 + 8 + 4

// List returns the databases of this cell that have changed after a position, and waits if there are none. For a position that is not
// of this cell's present history, it returns all that capture their changes.
func (r *Reader) List(ctx context.Context, p tenancy.Principal, after string, wait Wait) (types.ChangedDatabases, error) {
	machine := r.config.Machine
	answer := types.ChangedDatabases{Databases: []types.ChangedDatabase{}, Next: after}
	err := r.follow(ctx, p, tenancy.PermissionTenantRead, wait, nil, func(*fsm.Registry) (bool, error) {
		history := sha256.Sum256(fmt.Append(nil, machine.ClusterID(), " ", machine.Epoch(), " ", machine.History().FirstEpoch))
		mark, known := parsePosition(answer.Next, history[:8])
		if mark.Index > machine.Applied() { // all data directories were put back from a copy, which begins no new history
			mark = fsm.FeedMark{}
			known = false
		}
		places := map[[2]string]int{}
		for more := true; more && len(answer.Databases) < maxListed; {
			changed, last := machine.Feed().Changed(mark, maxListed-len(answer.Databases))
			more, mark = last != mark, last
			for _, d := range changed {
				listed := types.ChangedDatabase{TenantID: d.Tenant.ID.String(), Tenant: d.Tenant.Name, Database: d.Name}
				if d.Capture.Mode != graph.CaptureOff {
					listed.Cursor = new(FormatCursor(d.Capture.End))
				}
				name := [2]string{listed.TenantID, listed.Database}
				if at, again := places[name]; again { // it has changed since the last page
					answer.Databases[at] = listed
				} else if known || listed.Cursor != nil {
					places[name] = len(answer.Databases)
					answer.Databases = append(answer.Databases, listed)
				}
			}
		}
		answer.Next = formatPosition(mark, history[:8])
		return len(answer.Databases) > 0, nil
	})
	if err != nil {
		return types.ChangedDatabases{}, r.config.Gate.Explain(err)
	}
	return answer, nil
}

func formatPosition(mark fsm.FeedMark, history []byte) string {
	raw := append(make([]byte, 0, positionBytes), history...)
	raw = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(raw, mark.Index), mark.Tenant.Number())
	return base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint32(raw, uint32(mark.Database)))
}

// parsePosition returns the zero mark and false for any text that formatPosition has not returned in this history.
func parsePosition(text string, history []byte) (mark fsm.FeedMark, known bool) {
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(raw) != positionBytes || string(raw[:8]) != string(history) {
		return mark, false
	}
	mark.Index = binary.BigEndian.Uint64(raw[8:])
	mark.Place = fsm.Place{Tenant: tenancy.IDFromNumber(binary.BigEndian.Uint64(raw[16:])), Database: tenancy.DatabaseID(binary.BigEndian.Uint32(raw[24:]))}
	return mark, true
}
