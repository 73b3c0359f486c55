package types

// Backups is what the responding node has last seen in backup.target. Times are in RFC 3339. The fields about the last
// backup and the restorable moment are nil while it knows no backup.
type Backups struct {
	Target string `json:"target"`
	// Archive reports whether the log is archived in the target too.
	Archive              bool    `json:"archive"`
	LastBackupAt         *string `json:"last_backup_at"`
	LastBackupAgeSeconds *int64  `json:"last_backup_age_seconds"`
	// RestorableUntil is the newest moment that a restore from the target reaches.
	RestorableUntil      *string `json:"restorable_until"`
	RestorableAgeSeconds *int64  `json:"restorable_age_seconds"`
	NextBackupAt         string  `json:"next_backup_at"`
	// Error is why the node's last access to the target, or its last backup, failed.
	Error string `json:"error,omitempty"`
}
