package members

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft/survey"
	"github.com/hivellm/nexus/tenancy"
)

// Features describes the cluster's feature level and the malformed commands in its log.
type Features struct {
	// Level is the current feature level; Possible is what all members support, 0 while one does not answer.
	Level, Possible uint32
	// Unreadable is the number of commands that every node skipped; Last are the latest of them.
	Unreadable uint64
	Last       []fsm.Unreadable
}

// FeaturesOf returns the features of the cluster with the given status.
func (g *Group) FeaturesOf(status survey.Status) Features {
	f := Features{Level: g.config.Machine.FeatureLevel()}
	f.Unreadable, f.Last = g.config.Machine.Unreadable()
	for i, m := range status.Members {
		if i == 0 || m.Level < f.Possible {
			f.Possible = m.Level
		}
	}
	return f
}

// FinalizeUpgrade raises the feature level to what all members support. After that, no earlier release can join or return.
// Errors are *apierror.Error: CONFLICT if a member does not answer or runs an earlier release.
func (g *Group) FinalizeUpgrade(ctx context.Context, p tenancy.Principal) (level uint32, err error) {
	return g.upgrade.Do(ctx, p, struct{}{})
}

// raiseLevel runs on the leader.
func (g *Group) raiseLevel(ctx context.Context, _ tenancy.Principal, _ struct{}) (uint32, uint64, error) {
	now := g.config.Machine.FeatureLevel()
	oldest := oldestMember(g.config.Node.Status(ctx).Members)
	switch {
	case oldest.Level == 0:
		return 0, 0, &apierror.Error{Code: apierror.Conflict, Detail: oldest.Title() + " does not answer. It may run an earlier release, which could not start after the upgrade",
			Hint: "start it with this release, or remove it: nexus cluster remove " + oldest.Title()}
	case oldest.Level > now && oldest.Level >= command.MinServedLevel:
		level := min(oldest.Level, command.FeatureLevel)
		index, err := g.proposeLevel(ctx, level)
		return level, index, err
	case now < command.FeatureLevel:
		return 0, 0, &apierror.Error{Code: apierror.Conflict, Detail: fmt.Sprintf("%s runs release %s, which supports only feature level %d", oldest.Title(), oldest.Version, oldest.Level),
			Hint: "start every node with the new release first"}
	}
	return now, g.config.Machine.Applied(), nil
}

// oldestMember returns the member that supports the lowest level. One that does not answer comes first. members must not be empty.
func oldestMember(members []survey.Member) survey.Member {
	return slices.MinFunc(members, func(a, b survey.Member) int { return cmp.Compare(a.Level, b.Level) })
}

func (g *Group) proposeLevel(ctx context.Context, level uint32) (index uint64, err error) {
	result, err := g.config.Leader.Command(ctx, func(h command.Header) command.Command { return &command.RaiseFeatureLevel{Header: h, Level: level} })
	return result.Index, err
}
