package members

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/survey"
	"github.com/hivellm/nexus/tenancy"
)

// methodSettings asks a node for the settings that must be equal on all nodes.
const methodSettings = "api.settings"

// Settings are those of a node's settings that must be equal on all nodes.
type Settings struct {
	// Values are the effective values by key, with a fingerprint in place of each secret.
	Values map[string]string
	// Sealed holds the settings with their secrets, for invitations. It is encrypted with the cluster's secret.
	Sealed []byte
}

// NodeSettings is what a member reports of its configuration.
type NodeSettings struct {
	ID, Name string
	Settings Settings
	// Hub means that HiveHub is configured.
	Hub bool
	// Unfit means that the member would give leadership away again.
	Unfit bool
}

// settingsMessage is NodeSettings between nodes. It travels by field names, so that releases may add to it.
type settingsMessage struct {
	NodeID string
	found  NodeSettings
}

// Extension implements peer.Extended.
func (m *settingsMessage) Extension() any { return &m.found }

// SetSharedSettings replaces the settings that this node reports to the other members.
func (g *Group) SetSharedSettings(s Settings) { g.settings.Store(&s) }

func (g *Group) ownSettings() NodeSettings {
	c := g.config
	settings := *g.settings.Load()
	if c.Hub != nil && settings.Values != nil {
		settings.Values = maps.Clone(settings.Values)
		maps.Copy(settings.Values, c.Hub.EffectiveSettings())
	}
	return NodeSettings{
		Settings: settings, Hub: c.Hub != nil,
		Unfit: !g.Ready().Ready || c.Node.ClockOff() || c.Machine.Lost() || c.Machine.Recovery().StoreDamage() != nil,
	}
}

func (g *Group) serveSettings(context.Context, string, []byte) ([]byte, error) {
	return peer.Marshal(&settingsMessage{g.config.Node.Self().ID, g.ownSettings()})
}

// SettingsOf asks the members that are alive for their settings. Those that do not answer within AskPatience are left out.
func (g *Group) SettingsOf(ctx context.Context, members []survey.Member) (list []NodeSettings) {
	ctx, cancel := context.WithTimeout(ctx, AskPatience)
	defer cancel()
	found := make([]NodeSettings, len(members))
	var asking sync.WaitGroup
	for i, m := range members {
		if m.State != survey.StateAlive {
			continue
		}
		asking.Go(func() {
			if s, err := g.askSettings(ctx, m.ID); err == nil {
				s.ID, s.Name = m.ID, m.Title()
				found[i] = s
			}
		})
	}
	asking.Wait()
	return slices.DeleteFunc(found, func(s NodeSettings) bool { return s.ID == "" })
}

func (g *Group) askSettings(ctx context.Context, nodeID string) (s NodeSettings, err error) {
	if nodeID == g.config.Node.Self().ID {
		return g.ownSettings(), nil
	}
	answer, err := g.config.Node.Call(ctx, nodeID, methodSettings, nil)
	var message settingsMessage
	if err == nil {
		err = peer.Unmarshal(answer, &message)
	}
	return message.found, err
}

// InvitationSettings returns the settings that a new node should get: the leader's, unless only other members have the hub or backups.
// The result is zero if no member reports any. Errors are *apierror.Error.
func (g *Group) InvitationSettings(ctx context.Context, p tenancy.Principal) (best NodeSettings, err error) {
	if err := g.config.Gate.Allow(p, tenancy.PermissionClusterWrite); err != nil {
		return best, err
	}
	status := g.config.Node.Status(ctx)
	for _, s := range g.SettingsOf(ctx, status.Members) {
		if len(s.Settings.Sealed) > 0 && (best.ID == "" || s.rank() > best.rank() || s.rank() == best.rank() && s.ID == status.Leader) {
			best = s
		}
	}
	return best, nil
}

// rank is higher for settings whose loss would be worse.
func (s NodeSettings) rank() (rank int) {
	if s.Hub {
		rank += 2
	}
	if s.Settings.Values["backup.target"] != "" {
		rank++
	}
	return rank
}

// Differences describes each setting that differs, such as "raft.timeout_factor is 1 on n1, n3 but 2 on n2". A setting is
// compared among the members that report it.
func Differences(list []NodeSettings) (differences []string) {
	nodes := map[string]map[string][]string{} // by key and value
	for _, s := range list {
		for key, value := range s.Settings.Values {
			if nodes[key] == nil {
				nodes[key] = map[string][]string{}
			}
			nodes[key][value] = append(nodes[key][value], s.Name)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(nodes)) {
		var groups []string
		for _, value := range slices.Sorted(maps.Keys(nodes[key])) {
			names := strings.Join(slices.Sorted(slices.Values(nodes[key][value])), ", ")
			if value == "" {
				value = "not set"
			}
			groups = append(groups, value+" on "+names)
		}
		if len(groups) > 1 {
			differences = append(differences, key+" is "+strings.Join(groups, " but "))
		}
	}
	return differences
}
