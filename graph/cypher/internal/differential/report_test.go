package differential

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/parse"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/cypher/procedures/apoc"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// counts says how often things happened.
type counts map[string]int

func (c counts) String() string {
	var list []string
	for _, name := range slices.Sorted(maps.Keys(c)) {
		list = append(list, fmt.Sprint(name, " ", c[name]))
	}
	return strings.Join(list, ", ")
}

// report is what the comparisons of a test have covered.
type report struct {
	t                             *testing.T
	comparisons, failures, cliffs int
	outcomes, operators, rules    counts
}

const (
	// maxFailures ends a test.
	maxFailures = 5
	// rulesEvery is how seldom the rules of a plan are counted, which takes a plan without each.
	rulesEvery = 11
)

func newReport(t *testing.T) *report {
	r := &report{t: t, outcomes: counts{}, operators: counts{}, rules: counts{}}
	t.Cleanup(func() {
		if t.Logf("%d comparisons: %v", r.comparisons, r.outcomes); cluster.Full() {
			t.Logf("operators: %v\nrules that changed the plan, in one comparison of %d: %v", r.operators, rulesEvery, r.rules)
		}
	})
	return r
}

// planner returns the function that gives the plan of a query for a basis.
func (d *database) planner(text string) func(plan.Basis) *plan.Plan {
	if text == d.planned {
		return d.planFor
	}
	tree, err := parse.Parse(text)
	if err != nil {
		d.t.Fatal(err)
	}
	q, err := bind.Bind(tree, procedures)
	if err != nil {
		d.t.Fatal(err)
	}
	d.planned, d.planFor = text, func(basis plan.Basis) *plan.Plan { return plan.MakeFrom(q, d.graph, basis) }
	return d.planFor
}

// procedures are only for planning: of the vector searches, the signatures suffice.
var procedures = fn.NewProcedures(append(apoc.Procedures(), vectorSearch("Nodes", "node"), vectorSearch("Relationships", "relationship"))...)

func vectorSearch(of, column string) *fn.Procedure {
	return &fn.Procedure{
		Name: "db.index.vector.query" + of, Ranked: true, Columns: []string{column, "score"},
		Params: []fn.Param{{Types: fn.Text}, {Types: fn.Integer}, {Types: fn.List}},
	}
}

// count notes a comparison, with the operators and rules of its plan, and returns the plan's text.
func (r *report) count(d *database, q query, got outcome) string {
	switch r.comparisons++; {
	case got.err != nil:
		r.outcomes["errors"]++
	case q.writes:
		r.outcomes["writes"]++
	case len(got.rows) == 0:
		r.outcomes["reads without rows"]++
	default:
		r.outcomes["reads with rows"]++
	}
	planFor := d.planner(q.written)
	text := planFor(got.basis).String()
	for line := range strings.Lines(text) {
		r.operators[strings.Fields(line)[0]]++
	}
	r.operators["Reaching"] += strings.Count(text, " narrowed from")
	for _, rewrite := range plan.Rewrites {
		if r.looksFor(rewrite) && planFor(rewrite.SwitchOff(got.basis)).String() != text {
			r.rules[rewrite.Name]++
		}
	}
	return text
}

// looksFor reports whether to try the current plan without a rule. A quick run stops once it has seen the rule.
func (r *report) looksFor(rewrite plan.Rewrite) bool {
	if cluster.Full() && rewrite.Rule != 0 {
		return r.comparisons%rulesEvery == 0
	}
	return r.rules[rewrite.Name] == 0 && rewrite.Rule != plan.RuleHashLookups
}

func (r *report) fail(seed int, d *database, q query, got outcome, problem string) {
	r.t.Helper()
	r.t.Errorf("NEXUS_SEED=%d: %s\ngives %s\nwith the plan\n%s", seed, q.written, problem, d.planner(q.written)(got.basis))
	if r.failures++; r.failures == maxFailures {
		r.t.FailNow()
	}
}

// requireCoverage fails for a rule or an operator that no plan has used.
func (r *report) requireCoverage() {
	for _, rewrite := range plan.Rewrites {
		if rewrite.Rule != 0 && r.rules[rewrite.Name] == 0 && rewrite.Rule != plan.RuleHashLookups { // which only changes how operators run
			r.t.Errorf("the rule %s has changed no plan", rewrite.Name)
		}
	}
	for name := range strings.FieldsSeq(`DistinctNodes HashJoin PrunedExpand PrunedExpandInto CountBranches ExistsBranches NodeByID RelationshipByID
		DynamicScan TakeList Repeat CheckRepetitions SelectPaths ShortestPathInto BuildPath SkipWorse Optional CallSubquery Create Merge Update Delete Foreach
		Cutoff LateProject Choose DistinctRelationships Reaching`) {
		if r.operators[name] == 0 {
			r.t.Errorf("no plan has had %s", name)
		}
	}
}

// A plan is a cliff if it takes cliffFactor times the hits of the written order, and at least cliffHits. Estimates are averages, so
// a hub or a frequent value can cause one, but in no more than one query of cliffRarity.
const cliffFactor, cliffHits, cliffRarity = 10, 1000, 1000

func (r *report) compareHits(seed int, d *database, text string, got, written outcome) {
	switch {
	case written.err != nil:
	case got.tooLarge || got.hits > max(cliffHits, cliffFactor*written.hits):
		r.cliffs++
		r.t.Logf("NEXUS_SEED=%d: %d hits against %d: %s\n%s", seed, got.hits, written.hits, text, d.planner(text)(got.basis))
	case got.hits > cliffFactor*written.hits:
		r.outcomes["tenfold hits, but few"]++
	case written.hits > max(cliffHits, cliffFactor*got.hits):
		r.outcomes["a tenth of the hits"]++
	}
}

func (r *report) requireFewCliffs() {
	if r.outcomes["cliffs"] = r.cliffs; r.cliffs > max(1, r.comparisons/cliffRarity) { // the one in a thousand may be among the first thirty
		r.t.Errorf("%d of %d plans take over %d times the hits of the written order", r.cliffs, r.comparisons, cliffFactor)
	}
}
