package node

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/raft/survey"
)

const (
	// manageEvery is how often a node with cluster.secrets_dir looks at its secrets and, as the leader, at the members.
	manageEvery = 2 * time.Second
	// manageTimeout bounds one such round.
	manageTimeout = 20 * time.Second
	// leaveTimeout is how long a pod that scaling has taken away waits for its drain before it stops anyway.
	leaveTimeout = 90 * time.Second
)

// startSelfManagement starts the periodic work of a node with cluster.secrets_dir. stopSelfManagement ends it.
func (n *Node) startSelfManagement(c *config.Config) {
	s := n.self
	if s == nil {
		return
	}
	ctx, stop := context.WithCancel(context.Background()) // a leader goes on while it waits for its own drain
	s.stop = stop
	s.running.Go(func() {
		for every := time.Tick(manageEvery); ; {
			select {
			case <-ctx.Done():
				return
			case <-every:
				n.manage(ctx, c)
			}
		}
	})
}

func (n *Node) manage(ctx context.Context, c *config.Config) {
	ctx, cancel := context.WithTimeout(ctx, manageTimeout)
	defer cancel()
	s := n.self
	s.report("cluster.secrets_dir is refused: put the cluster's own secrets back before a restart", s.files.checkSecrets(c))
	s.report("changed certificates are not in use yet", n.followCertificates(c))
	if !n.service.Ready().Leader {
		return
	}
	s.report("a key of cluster.secrets_dir is not added yet", n.addSecretsKeys(ctx, c))
	s.report("a member that lost its data is not removed yet", n.dismissWhere(ctx, "a new node has its address", func(m survey.Member) bool {
		return m.State != survey.StateAlive && n.raft.Superseded(ctx, m)
	}))
	if s.set == nil {
		return
	}
	replicas, err := s.set.Replicas(ctx)
	if err == nil {
		err = n.dismissWhere(ctx, "the StatefulSet was scaled down", func(m survey.Member) bool { return s.surplus(m.Peer, replicas) })
	}
	s.report("the members may not match the StatefulSet's replicas", err)
}

// dismissWhere drains or removes the members that are unwanted.
func (n *Node) dismissWhere(ctx context.Context, reason string, unwanted func(survey.Member) bool) (failed error) {
	for _, m := range n.raft.Surveyed().Members {
		if member, _ := n.raft.Membership().Suffrage(m.ID); !member || !unwanted(m) {
			continue
		}
		changed, err := n.service.Dismiss(ctx, m.ID)
		if changed {
			n.logger.Info("taking a member out of the cluster", "node", m.ID, "peer", m.Peer, "reason", reason)
		}
		failed = errors.Join(failed, err)
	}
	return failed
}

// addSecretsKeys adds the API keys of cluster.secrets_dir that the cluster has never had. A revoked one stays revoked.
func (n *Node) addSecretsKeys(ctx context.Context, c *config.Config) error {
	keys, err := provision.SecretsKeys(c.Cluster.SecretsDir)
	if err != nil {
		return err
	}
	for _, key := range keys {
		if _, known := n.machine.Registry().Key(key.ID); known {
			continue
		}
		if err := n.self.files.checkSecrets(c); err != nil { // another cluster's operator gets no access
			return err
		}
		key.CreatedAtMs = time.Now().UnixMilli()
		if err := n.service.Components().Keys.AddOffline(ctx, *key); err != nil {
			return err
		}
		n.logger.Info("an operator key was added from cluster.secrets_dir", "key_id", key.ID, "name", key.Name)
	}
	return nil
}

// followCertificates issues and loads certificates when their sources have changed: nothing signals a container when a mounted
// secret is updated.
func (n *Node) followCertificates(c *config.Config) error {
	s := n.self
	now := s.watchedCertificates()
	if now == s.loaded {
		return nil
	}
	n.certificates.Lock()
	err := s.issueCertificate()
	n.certificates.Unlock()
	if err == nil {
		err = n.loadCertificates(c, nil)
	}
	if err == nil {
		s.loaded = now
	}
	return err
}

// watchedCertificates returns a hash of the CA's certificate, and of the one for clients if the node does not issue it.
func (s *selfManaged) watchedCertificates() string {
	c := s.config
	paths := []string{filepath.Join(c.Cluster.SecretsDir, provision.FileAuthority)}
	if c.HTTP.TLSCertFile != "" && c.HTTP.TLSCertFile != c.Peer.CertFile {
		paths = append(paths, c.HTTP.TLSCertFile)
	}
	hash := sha256.New()
	for _, path := range paths {
		content, _ := os.ReadFile(path) // an unreadable file counts as changed, and loading it reports the error
		hash.Write(content)
	}
	return fmt.Sprintf("%x", hash.Sum(nil))
}

// joining reports whether a node with cluster.secrets_dir is not a voter yet. An orchestrator counts ready nodes as voters when
// it decides whether another one may stop.
func (n *Node) joining() bool {
	if n.self == nil {
		return false
	}
	_, voter := n.raft.Membership().Suffrage(n.self.nodeID)
	return !voter
}

// stopSelfManagement comes first in close. A pod that scaling has taken away stays until it is drained.
func (n *Node) stopSelfManagement() error {
	s := n.self
	if s == nil {
		return nil
	}
	if s.stop != nil {
		n.awaitDrain()
		s.stop()
		s.running.Wait()
	}
	if s.set != nil {
		s.set.Close()
	}
	if n.raft != nil && n.removed() {
		return s.markRemoved()
	}
	return nil
}

// awaitDrain returns at once unless the StatefulSet no longer wants this pod. If that cannot be known, the node stays a member.
func (n *Node) awaitDrain() {
	s := n.self
	if member, _ := n.raft.Membership().Suffrage(s.nodeID); s.set == nil || !member {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), leaveTimeout)
	defer cancel()
	for every, leaving := time.Tick(time.Second), false; !n.removed(); {
		switch replicas, err := s.set.Replicas(ctx); {
		case err != nil && !leaving:
			n.logger.Warn("the StatefulSet cannot be read: this node stays a member", "error", err)
			return
		case err == nil && !s.surplus(s.config.PeerAddress(), replicas):
			return
		case !leaving:
			n.logger.Info("the StatefulSet was scaled down: this node waits until it is drained", "replicas", replicas)
			leaving = true
		}
		select {
		case <-every:
		case <-n.raft.Removed():
		case <-ctx.Done():
			n.logger.Warn("this node stops before it is drained: the leader removes it once the quorum allows that")
			return
		}
	}
}

func (n *Node) removed() bool {
	select {
	case <-n.raft.Removed():
		return true
	default:
		return n.machine.RemovedMember(n.self.nodeID)
	}
}
