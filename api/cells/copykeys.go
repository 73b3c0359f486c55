package cells

import (
	"context"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// keysTogether bounds the keys of one call.
const keysTogether = command.MaxArrivingRecords / 4

// copyDerivedKeys sends a large number of derived keys before the fence, which would not last long enough for them. They are of no
// use at the target until their parents arrive.
func (a *attempt) copyDerivedKeys(ctx context.Context) error {
	derived := slices.DeleteFunc(a.Machine.Registry().KeysOf(a.to.Tenant), func(key tenancy.KeyRecord) bool { return key.Narrowing.Parent == "" })
	if len(derived) <= keysTogether {
		return nil
	}
	a.sentKeys = derived
	return a.sendKeys(ctx, derived)
}

func (a *attempt) sendKeys(ctx context.Context, all []tenancy.KeyRecord) error {
	for keys := range slices.Chunk(all, keysTogether) {
		if err := sendCommand(ctx, a, records, &command.AddArrivingRecords{Tenant: a.to.Tenant, Epoch: a.to.Epoch, Keys: keys}); err != nil {
			return err
		}
	}
	return nil
}

// changedKeys returns the records that bring a target from the keys that were sent to the current ones. Both lists are ordered by
// id. A key that was deleted meanwhile had ended, and is sent as revoked.
func changedKeys(sent, current []tenancy.KeyRecord, nowMs int64) (changed []tenancy.KeyRecord) {
	for _, key := range sent {
		for len(current) > 0 && current[0].ID < key.ID {
			changed = append(changed, current[0])
			current = current[1:]
		}
		if len(current) == 0 || current[0].ID != key.ID {
			changed = append(changed, key.Revoked(nowMs))
		} else if current[0].AuthVersion == key.AuthVersion {
			current = current[1:]
		}
	}
	return append(changed, current...)
}
