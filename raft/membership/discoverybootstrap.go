package membership

import (
	"errors"
	"fmt"

	hraft "github.com/hashicorp/raft"
)

// considerBootstrap creates the cluster if every expected node answered, is empty and has the same secret, and this
// node has the lowest id or is the only one that bootstraps. The other nodes wait to hear from it.
func (a *Discovery) considerBootstrap(answers []probed) {
	servers, lowest, err := firstConfiguration(answers)
	if err != nil {
		a.setObstacle(err)
		return
	}
	if !contains(servers, a.config.NodeID) {
		a.setObstacle(fmt.Errorf("cannot bootstrap: the configured peers do not include this node (%s)", a.config.NodeID))
		return
	}
	if lowest != a.config.NodeID && !a.config.SoleBootstrapper || !a.empty() {
		return
	}
	err = a.life.Await(a.engine.Raft().BootstrapCluster(hraft.Configuration{Servers: servers}))
	if err != nil {
		a.setObstacle(fmt.Errorf("bootstrap: %w", err))
		return
	}
	a.config.Logger.Info("cluster bootstrapped", "cluster", a.config.ClusterID, "voters", len(servers))
	a.campaign()
}

func (a *Discovery) campaign() {
	if err := campaign(a.engine.Raft()); err != nil {
		a.config.Logger.Warn("the first election waits for a heartbeat timeout", "error", err.Error())
	}
}

// campaign makes a follower that has never heard from a leader start an election now, instead of after a heartbeat
// timeout. hashicorp/raft has no call for that, but checks the timeout at once whenever it is lowered.
func campaign(r *hraft.Raft) error {
	settings := r.ReloadableConfig()
	lowered := settings
	lowered.HeartbeatTimeout--
	return errors.Join(r.ReloadConfig(lowered), r.ReloadConfig(settings))
}

// firstConfiguration returns the configuration of a new cluster, or why it cannot be created.
func firstConfiguration(answers []probed) (servers []hraft.Server, lowest string, err error) {
	for _, found := range answers {
		switch {
		case found.err != nil:
			return nil, "", fmt.Errorf("bootstrap is waiting for %s: %w", found.address, found.err)
		case !found.answer.Empty:
			return nil, "", fmt.Errorf("cannot bootstrap: node %s at %s already has data", found.answer.Node, found.address)
		case contains(servers, found.answer.Node):
			return nil, "", fmt.Errorf("cannot bootstrap: two of the configured peers are node %s", found.answer.Node)
		}
		servers = append(servers, hraft.Server{Suffrage: hraft.Voter, ID: hraft.ServerID(found.answer.Node),
			Address: hraft.ServerAddress(found.answer.Peer)})
		if lowest == "" || found.answer.Node < lowest {
			lowest = found.answer.Node
		}
	}
	return servers, lowest, nil
}

func contains(servers []hraft.Server, nodeID string) bool {
	for _, server := range servers {
		if string(server.ID) == nodeID {
			return true
		}
	}
	return false
}

// BootstrapStandalone creates the one-node cluster of a node without a peer port, unless it exists, and starts the election.
func (a *Discovery) BootstrapStandalone() error {
	if !a.empty() {
		return campaign(a.engine.Raft())
	}
	id := hraft.ServerID(a.config.NodeID)
	alone := hraft.Configuration{Servers: []hraft.Server{{Suffrage: hraft.Voter, ID: id, Address: hraft.ServerAddress(id)}}}
	if err := a.life.Await(a.engine.Raft().BootstrapCluster(alone)); err != nil {
		return fmt.Errorf("bootstrap a single node: %w", err)
	}
	return campaign(a.engine.Raft())
}
