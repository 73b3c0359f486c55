package engine

import hraft "github.com/hashicorp/raft"

// Elected returns the current term, and whether the library leads it and has not resigned. State and term cannot be read
// atomically, so the term is read before and after the state.
func (e *Engine) Elected() (term uint64, leader bool) {
	instance := e.Raft()
	term = instance.CurrentTerm()
	return term, instance.State() == hraft.Leader && instance.CurrentTerm() == term && !e.Resigned(term)
}

// LeaderID returns the id of the leader, or "" if it is unknown.
func (e *Engine) LeaderID() string {
	_, id := e.Raft().LeaderWithID()
	if string(id) == e.config.NodeID && e.Resigned(e.Raft().CurrentTerm()) {
		return ""
	}
	return string(id)
}

// Servers returns the latest configuration, which may not be committed yet, or nil before Start.
func (e *Engine) Servers() []hraft.Server {
	running := e.current.Load()
	if running == nil {
		return nil
	}
	return running.raft.GetConfiguration().Configuration().Servers
}

// Server looks a node up in the latest configuration.
func (e *Engine) Server(nodeID string) (hraft.Server, bool) {
	for _, server := range e.Servers() {
		if string(server.ID) == nodeID {
			return server, true
		}
	}
	return hraft.Server{}, false
}

// IsMember reports whether a node is in the latest configuration.
func (e *Engine) IsMember(nodeID string) bool {
	_, found := e.Server(nodeID)
	return found
}

// Voters lists the voters of the latest configuration.
func (e *Engine) Voters() []string {
	servers := e.Servers()
	voters := make([]string, 0, len(servers))
	for _, server := range servers {
		if server.Suffrage == hraft.Voter {
			voters = append(voters, string(server.ID))
		}
	}
	return voters
}

// Learners lists the members of the latest configuration that do not vote.
func (e *Engine) Learners() []string {
	var learners []string
	for _, server := range e.Servers() {
		if server.Suffrage != hraft.Voter {
			learners = append(learners, string(server.ID))
		}
	}
	return learners
}

// committedVoters caches the voters at a committed index, at which they cannot change.
type committedVoters struct {
	index  uint64
	voters []string
}

// LeaderVoters is Voters for the leader's strong reads. While the whole log is committed it returns a cached list, which saves
// copying the configuration for each read. The caller must not modify the list.
func (e *Engine) LeaderVoters() []string {
	instance := e.Raft()
	committed := instance.CommitIndex()
	if known := e.lastVoters.Load(); known != nil && known.index == instance.LastIndex() {
		return known.voters
	}
	voters := e.Voters()
	if instance.State() == hraft.Leader && committed == instance.LastIndex() {
		e.lastVoters.Store(&committedVoters{committed, voters})
	}
	return voters
}
