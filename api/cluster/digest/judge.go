package digest

import (
	"slices"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
)

// judgement is the result of comparing the votes at one mark.
type judgement struct {
	// minority lists, by node, the databases whose content differs from the majority's.
	minority map[string][]fsm.Place
	// readOnly lists the databases whose votes differ without a majority.
	readOnly []fsm.Place
	// whole lists the voters that are in the minority for no database, in the voters' order.
	whole []string
}

// content identifies the content of a database.
type content struct {
	stamp  graph.VersionID
	digest graph.Digest
}

// judge compares the votes at one mark. All answers are for the same places in the same order. A voter that did not answer
// counts for no side. Learners do not count, but are compared with the voters' majority.
func judge(voters, learners []string, answers map[string][]fsm.Vote) judgement {
	j := judgement{minority: map[string][]fsm.Place{}}
	var first []fsm.Vote
	for _, voter := range voters {
		if votes, answered := answers[voter]; answered {
			first = votes
			break
		}
	}
	for i, vote := range first {
		j.database(voters, learners, answers, i, vote.Place)
	}
	for _, voter := range voters {
		if _, answered := answers[voter]; answered && len(j.minority[voter]) == 0 {
			j.whole = append(j.whole, voter)
		}
	}
	return j
}

// database judges the i-th place.
func (j *judgement) database(voters, learners []string, answers map[string][]fsm.Vote, i int, place fsm.Place) {
	counts := map[content]int{}
	answered, best := 0, content{}
	for _, voter := range voters {
		votes, known := answers[voter]
		if !known {
			continue
		}
		answered++
		if vote := votes[i]; vote.Whole {
			h := content{vote.Stamp, vote.Digest}
			counts[h]++
			if counts[h] > counts[best] {
				best = h
			}
		}
	}
	majority := len(voters)/2 + 1
	switch {
	case counts[best] == answered: // all answers agree
	case counts[best] < majority:
		j.readOnly = append(j.readOnly, place)
	default:
		j.addMinority(voters, answers, i, place, best)
	}
	if counts[best] >= majority {
		j.addMinority(learners, answers, i, place, best)
	}
}

// addMinority adds those nodes to the minority whose content differs from best.
func (j *judgement) addMinority(nodes []string, answers map[string][]fsm.Vote, i int, place fsm.Place, best content) {
	for _, node := range nodes {
		if votes, known := answers[node]; known && !inMajority(votes[i], best) {
			j.minority[node] = append(j.minority[node], place)
		}
	}
}

func inMajority(vote fsm.Vote, best content) bool {
	return vote.Whole && content{vote.Stamp, vote.Digest} == best
}

// sources lists the nodes from which a node may fetch a store: the undamaged ones, the leader last. There are none while a
// database has no majority, because the copy would turn one side into a majority.
func (j *judgement) sources(node, leader string) (list []string) {
	if len(j.readOnly) > 0 {
		return nil
	}
	for _, one := range j.whole {
		if one != node && one != leader {
			list = append(list, one)
		}
	}
	if slices.Contains(j.whole, leader) && leader != node {
		list = append(list, leader)
	}
	return list
}

// source returns the first of the sources, "" if there is none.
func (j *judgement) source(node, leader string) string {
	if list := j.sources(node, leader); len(list) > 0 {
		return list[0]
	}
	return ""
}

// sameOrder reports whether votes are for the same places in the same order.
func sameOrder(a, b []fsm.Vote) bool {
	return slices.EqualFunc(a, b, func(x, y fsm.Vote) bool { return x.Place == y.Place })
}
