package cli

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/backup/tenantcopy"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/tenancy"
)

// offlineKeyWait is how long a running node gets to add a key.
const offlineKeyWait = 20 * time.Second

// createOfflineKey leaves the record of a new operator key in a node's folder. The key itself is only printed.
func (p setupCommands) createOfflineKey(ctx context.Context, dir, name string) error {
	if id, err := provision.ReadNodeID(dir); err != nil || id == "" {
		return cmp.Or(err, usage("--offline needs --data, the data directory of a node on this machine"))
	}
	record := tenancy.KeyRecord{Name: name, Role: tenancy.RoleOperator, Kind: tenancy.KeyOperator, AllowedFunctions: tenancy.EveryPermission()}
	text, err := tenantcopy.NewSecretFor(&record)
	if err != nil {
		return err
	}
	encoded, err := tenancy.EncodeKeyRecord(&record)
	if err != nil {
		return usage("%s", err)
	}
	path := filepath.Join(dir, provision.FilePendingKey)
	if err := provision.ReplaceFile(path, encoded, provision.ModePublic); err != nil {
		return err
	}
	if !provision.InUse(dir) || !awaitRemoval(ctx, path) {
		p.printer().Note("the key works once this node runs as a voter with a majority; %s is gone then", path)
	}
	return p.printRow(map[string]any{"key_id": record.ID, "name": name, "role": record.Role, "tenant_id": nil, "key": text}, newKeyColumns)
}

func awaitRemoval(ctx context.Context, path string) bool {
	ctx, cancel := context.WithTimeout(ctx, offlineKeyWait)
	defer cancel()
	for every := time.Tick(100 * time.Millisecond); ; {
		select {
		case <-ctx.Done():
			return false
		case <-every:
			if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
				return true
			}
		}
	}
}
