package types

// Backups is what the responding node has last seen in backup.target. Times are in RFC 3339. The fields about the last
// backup and the restorable moment are nil while it knows no backup.
type Backups struct {
	Target               string  `json:"target" doc:"The setting backup.target."`
	Archive              bool    `json:"archive" doc:"Whether the log is archived in the target too."`
	LastBackupAt         *string `json:"last_backup_at" doc:"The time of the newest backup; null while the node knows none."`
	LastBackupAgeSeconds *int64  `json:"last_backup_age_seconds" doc:"The age of that backup."`
	RestorableUntil      *string `json:"restorable_until" doc:"The newest moment that a restore from the target reaches; null without a backup."`
	RestorableAgeSeconds *int64  `json:"restorable_age_seconds" doc:"The age of that moment: the writes that a restore would lose."`
	NextBackupAt         string  `json:"next_backup_at" doc:"When the next backup is due."`
	Error                string  `json:"error,omitempty" doc:"Why the node's last access to the target, or its last backup, failed."`
}
