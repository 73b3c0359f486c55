package node

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// nodeFiles are the contents of the files from "cluster init".
type nodeFiles struct {
	identity  peer.Identity
	secret    []byte
	gossipKey []byte
	// operator is nil if its file is missing; such a node never bootstraps a cluster.
	operator *tenancy.KeyRecord
}

func readFiles(c *config.Config) (files nodeFiles, err error) {
	if c.Mode == config.ModeStandalone {
		return standaloneFiles(c)
	}
	if files.identity, err = peer.LoadIdentity(c.Peer.CertFile, c.Peer.KeyFile, c.Peer.CAFile); err != nil {
		return files, err
	}
	id, err := provision.ReadNodeID(c.DataDir)
	if err != nil {
		return files, err
	}
	if id != "" && id != files.identity.NodeID {
		return files, fmt.Errorf("%s belongs to node %s, but %s is the certificate of node %s: restore the node's own files",
			filepath.Join(c.DataDir, provision.FileNodeID), id, c.Peer.CertFile, files.identity.NodeID)
	}
	if files.secret, err = provision.ReadSecret(c.Cluster.SecretFile); err != nil {
		return files, err
	}
	if c.Gossip.KeyFile != "" {
		if files.gossipKey, err = provision.ReadSecret(c.Gossip.KeyFile); err != nil {
			return files, err
		}
	}
	if files.operator, err = provision.ReadOperator(c.DataDir); files.operator == nil && err == nil {
		// The files from "cluster init" may be apart from the data directory, as in a mounted secret.
		files.operator, err = provision.ReadOperator(filepath.Dir(c.Cluster.SecretFile))
	}
	return files, err
}

// Join fetches the files of a node with cluster.token_file. They may hold settings, so the caller loads the configuration
// again before Run.
func Join(ctx context.Context, c *config.Config) error {
	err := checkMode(c)
	if err == nil {
		err = joinByToken(ctx, c)
	}
	if err != nil {
		return explainStart(err, c)
	}
	return nil
}

// joinByToken fetches the files of a node with cluster.token_file, at its first start.
func joinByToken(ctx context.Context, c *config.Config) error {
	if id, err := provision.ReadNodeID(c.DataDir); c.Cluster.TokenFile == "" || id != "" || err != nil {
		return err
	}
	token, err := provision.ReadToken(c.Cluster.TokenFile)
	if err != nil {
		return err
	}
	return token.JoinConfigured(ctx, c.DataDir)
}
