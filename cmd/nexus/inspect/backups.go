package inspect

import (
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/types"
)

// backupNotes returns the lines of a status about backup.target.
func backupNotes(b *types.Backups) (notes []string) {
	if b == nil {
		return nil
	}
	state := "none is known yet"
	if b.LastBackupAgeSeconds != nil && b.RestorableUntil != nil && b.RestorableAgeSeconds != nil {
		state = fmt.Sprintf("the last one is %v old; restorable until %s (%v ago)",
			time.Duration(*b.LastBackupAgeSeconds)*time.Second, *b.RestorableUntil, time.Duration(*b.RestorableAgeSeconds)*time.Second)
	}
	notes = append(notes, fmt.Sprintf("backups in %s: %s", b.Target, state))
	if b.Error != "" {
		notes = append(notes, "backups are failing: "+b.Error)
	}
	return notes
}
