package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/network"
	"github.com/hivellm/nexus/tenancy"
)

// A node with cluster.secrets_dir makes its own id and certificate, and finds its cluster without an operator. This file has its
// start; selfmanage.go has what it does while it runs and when it stops.

// selfManaged is the state of such a node.
type selfManaged struct {
	config *config.Config
	logger *slog.Logger
	nodeID string
	files  nodeFiles           // as read at the start
	set    *config.StatefulSet // nil without cluster.statefulset

	stop    context.CancelFunc // nil until the node is open
	running sync.WaitGroup
	// Once the node is open, only the goroutine in running uses these.
	loaded   string            // the certificates in use, as watchedCertificates returned them
	failures map[string]string // the last error of each task, so that it is logged once
}

// provisionSelf locks the data directory, creates the node's id and certificate, and reads them.
func (n *Node) provisionSelf(c *config.Config) (files nodeFiles, err error) {
	keys, err := provision.SecretsKeys(c.Cluster.SecretsDir)
	if err != nil {
		return files, err
	}
	if err := os.MkdirAll(c.DataDir, 0o700); err != nil {
		return files, fmt.Errorf("create the data directory: %w", err)
	}
	if n.lock, err = provision.LockData(c.DataDir); err != nil {
		return files, err
	}
	s := &selfManaged{config: c, logger: n.logger, failures: map[string]string{}}
	if s.nodeID, err = provision.OwnID(c.DataDir); err != nil {
		return files, err
	}
	s.loaded = s.watchedCertificates()
	if err := s.issueCertificate(); err != nil {
		return files, err
	}
	if c.Cluster.StatefulSet != "" {
		s.set, err = config.NewStatefulSet(c.Cluster.StatefulSet, config.ServiceAccountDir, os.Getenv)
		if errors.Is(err, config.ErrNoKubernetesAPI) {
			n.logger.Warn("cluster.statefulset has no effect: drain members yourself before you scale down", "reason", err)
		} else if err != nil {
			return files, err
		}
	}
	n.self = s
	files, err = readFiles(c)
	files.operator = keys[0]
	s.files = files
	return files, err
}

func (s *selfManaged) issueCertificate() error {
	c := s.config
	authority, err := provision.SecretsAuthority(c.Cluster.SecretsDir)
	if err != nil {
		return err
	}
	host, _, _ := net.SplitHostPort(c.PeerAddress())
	files := provision.CertificateFiles{Certificate: c.Peer.CertFile, Key: c.Peer.KeyFile, Authority: c.Peer.CAFile}
	return files.Issue(authority, s.nodeID, append([]string{host}, c.Cluster.CertificateNames...))
}

// markRemoved makes the next start discard the data and join as a new node.
func (s *selfManaged) markRemoved() error {
	s.logger.Warn("this node was removed from its cluster: at its next start it discards its data and joins as a new node")
	return provision.MarkObsolete(s.config.DataDir)
}

// awaitPeers returns the peer addresses that an empty node must ask before it creates or joins a cluster. They include every
// replica of the StatefulSet, which may have grown beyond cluster.peers. It waits while it cannot know them, and while the
// StatefulSet does not want this pod.
func (s *selfManaged) awaitPeers(ctx context.Context) ([]string, error) {
	c := s.config
	peers := slices.Clone(c.Cluster.Peers)
	if s.set == nil {
		return peers, nil
	}
	err := s.retry(ctx, "this node waits for its StatefulSet", func() error {
		replicas, err := s.set.Replicas(ctx)
		if err != nil {
			return err
		}
		if replicas == 0 || s.surplus(c.PeerAddress(), replicas) {
			return fmt.Errorf("it has %d replicas, and this pod is not among them", replicas)
		}
		for ordinal := range min(replicas, provision.MaxNodes) {
			if address := config.PodSibling(c.Cluster.StatefulSet, c.PeerAddress(), ordinal); !slices.Contains(peers, address) {
				peers = append(peers, address)
			}
		}
		return nil
	})
	return peers, err
}

// others returns the addresses without this node's own.
func (s *selfManaged) others(addresses []string) []string {
	return slices.DeleteFunc(slices.Clone(addresses), func(address string) bool { return address == s.config.PeerAddress() })
}

// surplus reports whether a peer address is that of a pod which scaling has taken away. Scaling to zero only stops the cluster.
func (s *selfManaged) surplus(address string, replicas int) bool {
	ordinal, isPod := config.PodOrdinal(s.config.Cluster.StatefulSet, address)
	return isPod && replicas > 0 && ordinal >= replicas
}

// retry calls attempt once a second until it succeeds or the context ends.
func (s *selfManaged) retry(ctx context.Context, message string, attempt func() error) error {
	for every := time.Tick(time.Second); ; {
		err := attempt()
		s.report(message, err)
		if err == nil {
			return nil
		}
		select {
		case <-every:
		case <-ctx.Done():
			return fmt.Errorf("%s: %w", message, err)
		}
	}
}

// report logs the error of a repeated task unless it is the same as the last time.
func (s *selfManaged) report(message string, err error) {
	if err == nil || errors.Is(err, context.Canceled) {
		delete(s.failures, message)
	} else if s.failures[message] != err.Error() {
		s.failures[message] = err.Error()
		s.logger.Warn(message, "reason", err)
	}
}

// FirstNode describes the only member of a cluster that begins with restored data.
type FirstNode struct {
	ClusterID string
	Contact   network.Contact
	Operator  *tenancy.KeyRecord
}

// Seed lets restore fill the data directory of a node with cluster.secrets_dir, if this node is the one that would otherwise
// create an empty cluster. If it is not, Seed returns the reason. It waits until the other nodes answer.
func Seed(ctx context.Context, c *config.Config, logger *slog.Logger, restore func(FirstNode) error) (skipped string, err error) {
	if !c.Founder() {
		return "only the first node of cluster.peers restores, with cluster.bootstrap", nil
	}
	if err := checkMode(c); err != nil {
		return "", err
	}
	n := newNode(c, processEnvironment(), logger)
	defer func() { err = errors.Join(err, n.close()) }()
	files, err := n.provisionSelf(c)
	if err != nil {
		return "", explainStart(err, c)
	}
	if provision.HasLog(c.DataDir) {
		return "this node has run before", nil
	}
	peers, err := n.self.awaitPeers(ctx)
	if err != nil {
		return "", err
	}
	exists := false
	err = n.self.retry(ctx, "the restore waits for the other nodes", func() (err error) {
		exists, err = raft.ClusterExists(ctx, files.identity, files.secret, n.self.others(peers))
		return err
	})
	if err != nil || exists {
		return "the cluster exists already", err
	}
	first := FirstNode{files.identity.ClusterID, network.Contact{ID: files.identity.NodeID, Peer: c.PeerAddress()}, files.operator}
	return "", provision.Atomically(c.DataDir, func() error { return restore(first) })
}
