package differential

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/size"
)

var (
	allRules     = plan.Basis{Rules: plan.AllRules}
	writtenOrder = plan.Basis{Rules: plan.WrittenOrderRules}
)

// The budgets of a reference run in a small and in a large graph. The run under test has slack times as much.
const (
	smallBudget, largeBudget budget = 25, 50
	slack                           = 400
)

// check says what is wrong with the outcome of a query, given that of its total spelling, or returns "". A plan may omit an error of
// the written order, but never adds one, and no row for which a condition has failed is returned or written.
func (d *database) check(q query, got, want outcome) string {
	switch {
	case want.err != nil:
		return fmt.Sprintf("the error %q in its total spelling %s", want.err, q.total)
	case got.err == nil:
		return q.differences(got, want)
	case strings.Contains(got.err.Error(), "is not of the form"): // only a plan that looks an element id up refuses the other form (docs/CYPHER.md)
	case q.total == q.plain || d.run(q.plain, plan.Basis{}, largeBudget).err == nil:
		return fmt.Sprintf("the error %q, which the written order does not", got.err)
	}
	return ""
}

// The kinds of plan.Fact that count the relationships of a type, and all.
const factType, factRelationships = 2, 9

// invent replaces statistics with those of some large graph, so that a small one gets every kind of plan. Every other graph is
// dense, which makes counting pay.
func invent(random *rand.Rand, basis plan.Basis) plan.Basis {
	basis.Facts = slices.Clone(basis.Facts)
	dense := random.IntN(2) == 0
	for i := range basis.Facts {
		switch f := &basis.Facts[i]; {
		case dense && (f.Kind == factType || f.Kind == factRelationships):
			f.Number = 1 << (15 + random.IntN(5))
		case dense:
			f.Number = 1 << (9 + random.IntN(3))
		case f.Name == "":
			f.Number = 1 << 20
		default:
			f.Number = 1 << random.IntN(20)
		}
	}
	switch basis.Rules = plan.AllRules; random.IntN(4) {
	case 0:
		basis = plan.Rewrites[random.IntN(len(plan.Rewrites))].SwitchOff(basis)
	case 1: // the other rewrites then meet the shape that was written
		basis.Rules &^= plan.RuleJoinOrder | plan.RuleStartByCounts | plan.RuleTypeScan
	}
	return basis
}

// TestRewrites_ChangeNoAnswer compares plans for invented statistics with the plan without any rule. Each graph has a seed of its
// own, from NEXUS_SEED on.
func TestRewrites_ChangeNoAnswer(t *testing.T) {
	const normal = 200
	r, first, graphs := newReport(t), firstSeed(t), setting(t, "NEXUS_SMALL_GRAPHS", cluster.Size(size.Long(5, normal), 2700))
	for seed := first; seed < first+graphs; seed++ {
		g := newGenerator(uint64(seed))
		d := load(t, g.graph(g.fewNodes()))
		for range 40 {
			comparePlans(r, seed, d, g.next(), rand.New(rand.NewPCG(g.Uint64(), 0)))
		}
	}
	if graphs >= normal {
		r.requireCoverage()
	}
}

// comparePlans runs each of the different plans that some statistics give for a query.
func comparePlans(r *report, seed int, d *database, q query, random *rand.Rand) {
	want, planFor, seen := d.run(q.total, plan.Basis{}, smallBudget), d.planner(q.written), map[string]bool{}
	rounds := 8
	if len(want.rows) == 0 && q.total == q.plain { // it shows less
		rounds = 2
	}
	first := allRules
	if len(planFor(first).Switches) > 0 {
		first.Settings = d.run("EXPLAIN "+q.written, first, smallBudget).basis.Settings
		r.outcomes["queries with settings"] += min(1, len(first.Settings))
	}
	for basis := first; rounds > 0 && !want.tooLarge; rounds, basis = rounds-1, invent(random, basis) {
		planned := planFor(basis)
		text := planned.String()
		if basis = *planned.Basis(); seen[text] {
			continue
		}
		seen[text] = true
		got := d.run(q.written, basis, 10*smallBudget)
		if got.tooLarge {
			r.outcomes["too large"]++
			return
		}
		problem := d.check(q, got, want)
		if r.count(d, q, got) != text {
			problem = "the plan\n" + text + "whose basis does not repeat it,"
		}
		if problem != "" {
			r.fail(seed, d, q, got, problem)
			return
		}
	}
}

// TestJoinOrders_AreNotFarWorseThanTheWrittenOne compares results and hits in skewed graphs, with their real statistics.
func TestJoinOrders_AreNotFarWorseThanTheWrittenOne(t *testing.T) {
	r, first := newReport(t), firstSeed(t)
	for seed := first; seed < first+setting(t, "NEXUS_LARGE_GRAPHS", cluster.Size(size.Long(1, 2), 10)); seed++ {
		g := newGenerator(uint64(seed))
		d := load(t, g.graph(g.manyNodes()))
		for range size.Long(40, 600) {
			q := g.next()
			want := d.run(q.total, writtenOrder, largeBudget)
			if want.tooLarge {
				r.outcomes["too large"]++
				continue
			}
			written := d.run("PROFILE "+q.total, writtenOrder, 2*largeBudget)
			r.compareHits(seed, d, q.total, d.run("PROFILE "+q.total, allRules, slack*largeBudget), written)
			got := d.run(q.written, allRules, slack*largeBudget)
			if r.count(d, q, got); got.tooLarge {
				r.fail(seed, d, q, got, fmt.Sprint("the error ", got.err))
			} else if problem := d.check(q, got, want); problem != "" {
				r.fail(seed, d, q, got, problem)
			}
		}
	}
	r.requireFewCliffs()
}
