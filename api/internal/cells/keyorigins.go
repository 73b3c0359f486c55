package cells

import (
	"context"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// The publication of a deleted tenant has no keys, and a restored home may never have seen them. It would then take them for keys of
// another service, and an import of an old backup would make them work again. So a cell sends the keys of its deleted tenants too.

// noteOrigins tells the home about the keys of deleted tenants.
var noteOrigins = method[[]command.KeyOrigin, struct{}]{name: "note-origins"}

func (d *directory) noteOrigins(ctx context.Context, _ tenancy.CellID, origins []command.KeyOrigin) (none struct{}, err error) {
	if _, err := d.check(0); err != nil && err != errIncomplete {
		return none, err
	}
	if len(origins) > routesTogether {
		return none, refusal.New(refusal.PayloadTooLarge, "A call of the directory may name %d keys", routesTogether)
	}
	var news []command.KeyOrigin
	for _, origin := range origins {
		own, known, err := d.machine.Directory().KeyOrigin(origin.Key)
		if err != nil {
			return none, err
		}
		if !known || own.RetiredBelow < origin.RetiredBelow {
			news = append(news, origin)
		}
	}
	if len(news) > 0 {
		_, err = d.propose(ctx, &command.NoteKeyOrigins{Origins: news})
	}
	return none, err
}

// shareKeyOrigins sends all origins once in each term, and to each new history of the home. It follows
// the publication of the tenants, since the first note about a key decides who has issued it, and the home's own is the better one.
func (m *member) shareKeyOrigins(ctx context.Context, sent *sentRevocations) error {
	if sent.origins || m.cells().Self == tenancy.HomeCell {
		return nil
	}
	for first, more := (tenancy.Route{}), true; more; {
		page, err := m.Machine.Directory().KeyOrigins(first, routesTogether)
		if err != nil {
			return err
		}
		if len(page) == 0 {
			break
		}
		if _, err := noteOrigins.call(ctx, m.links, tenancy.HomeCell, page); err != nil {
			return err
		}
		first = page[len(page)-1].Key
		more = len(page) == routesTogether
	}
	sent.origins = true
	return nil
}
