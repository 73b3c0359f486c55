package node

import (
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/provision"
)

// openAudit opens the node's audit log, which exists only in cluster mode. It adds the settings to those of the caller.
func openAudit(c *config.Config, own audit.Config, override func(*audit.Config)) (*audit.Log, error) {
	if !c.Audit.Enabled || c.Mode != config.ModeCluster {
		return nil, nil
	}
	own.Dir = filepath.Join(c.DataDir, provision.FolderAudit)
	own.Node = c.Node.Name
	own.MaxBytes = max(c.Audit.MaxBytes, audit.DefaultSegmentBytes)
	opened, err := audit.Open(overridden(own, override))
	if err != nil {
		return nil, fmt.Errorf("open the audit log: %w", err)
	}
	return opened, nil
}

// recordSkip records in the audit log that entries are skipped, before that happens.
func (n *Node) recordSkip(entries []uint64) error {
	if len(entries) == 0 {
		return nil
	}
	n.logger.Warn("skipping log entries, as requested with --skip-entry", "entries", JoinEntries(entries))
	if n.audit == nil {
		return nil
	}
	if err := n.audit.Append(audit.Record{Time: time.Now(), Function: "log.skip_entry", Outcome: audit.OK, Object: JoinEntries(entries), Rows: -1}); err != nil {
		return fmt.Errorf("write to the audit log that entries are skipped: %w", err)
	}
	return nil
}

// RecordRecovery writes a recovery to the audit log of a stopped node.
func RecordRecovery(c *config.Config, nodeID, from string) error {
	log, err := openAudit(c, audit.Config{NodeID: nodeID}, nil)
	if log == nil {
		return err
	}
	return errors.Join(log.Append(audit.Record{Time: time.Now(), Function: "cluster.recover", Outcome: audit.OK, Object: from, Rows: -1}), log.Close())
}

// JoinEntries lists indexes as --skip-entry takes them.
func JoinEntries(entries []uint64) string {
	texts := make([]string, len(entries))
	for i, entry := range entries {
		texts[i] = strconv.FormatUint(entry, 10)
	}
	return strings.Join(texts, ",")
}
