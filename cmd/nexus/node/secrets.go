package node

import (
	"bytes"
	"fmt"

	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/provision"
)

// checkSecrets returns an error unless the secrets on the disk are still those with which the node has started.
func (files nodeFiles) checkSecrets(c *config.Config) error {
	if c.Mode == config.ModeStandalone {
		return nil
	}
	if dir := c.Cluster.SecretsDir; dir != "" {
		authority, err := provision.SecretsAuthority(dir)
		if err != nil {
			return err
		}
		if own := files.identity.ClusterID; authority.ClusterID() != own {
			return fmt.Errorf("%s has the secrets of cluster %s, but this node belongs to cluster %s", dir, authority.ClusterID(), own)
		}
		if _, err := provision.SecretsKeys(dir); err != nil {
			return err
		}
	}
	if err := checkUnchanged(c.Cluster.SecretFile, files.secret); err != nil || c.Gossip.KeyFile == "" {
		return err
	}
	return checkUnchanged(c.Gossip.KeyFile, files.gossipKey)
}

func checkUnchanged(path string, inUse []byte) error {
	secret, err := provision.ReadSecret(path)
	if err == nil && !bytes.Equal(secret, inUse) {
		err = fmt.Errorf("%s has changed since this node started", path)
	}
	return err
}
