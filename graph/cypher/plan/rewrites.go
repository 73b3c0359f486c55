package plan

// Rewrite is one optimization of the planner. Each can be switched off, which never changes a result.
type Rewrite struct {
	Name string
	// Its switch is Rule in Basis.Rules, or else Refinement in Basis.Without.
	Rule       Rules
	Refinement Refinements
}

// Rewrites lists all rewrites in the order of the planner's phases. Within a phase they are alternatives, among which cost decides.
// The differential test requires that each changes a plan, and that none changes an answer.
var Rewrites = []Rewrite{
	// Clauses become query graphs (normalize.go, normalform.go).
	{Name: "merge-clauses", Rule: RuleMergeClauses},

	// Each pattern gets a start (start.go, index.go, typedindex.go, union.go, hashjoin.go).
	{Name: "start-by-counts", Rule: RuleStartByCounts},
	{Name: "node-by-id", Rule: RuleNodeByID},
	{Name: "index-seek", Rule: RuleIndexSeek},
	{Name: "index-in", Rule: RuleIndexIn},
	{Name: "index-range", Rule: RuleIndexRange},
	{Name: "index-prefix", Rule: RuleIndexPrefix},
	{Name: "index-composite", Rule: RuleIndexComposite},
	{Name: "index-exists", Rule: RuleIndexExists},
	{Name: "index-text", Rule: RuleIndexText},
	{Name: "index-point", Rule: RuleIndexPoint},
	{Name: "relationship-index", Rule: RuleRelationshipIndex},
	{Name: "union-seek", Rule: RuleUnionSeek},
	{Name: "label-scan", Rule: RuleLabelScan},
	{Name: "type-scan", Rule: RuleTypeScan},
	{Name: "hash-join", Rule: RuleHashJoin},

	// Relationships are followed, and conditions are placed (match.go, filter.go, selected.go).
	{Name: "expand-into", Rule: RuleExpandInto},
	{Name: "push-filters", Rule: RulePushFilters},
	{Name: "both-ends", Rule: RuleBothEnds},

	// A cheaper order is searched (joinorder.go, semijoin.go, branches.go, pairs.go, nestedcounts.go).
	{Name: "join-order", Rule: RuleJoinOrder},
	{Name: "semi-join", Rule: RuleSemiJoin},
	{Name: "push-aggregates", Rule: RulePushAggregates},
	{Name: "count-pairs", Refinement: RuleCountPairs},
	{Name: "count-nested", Refinement: RuleCountNested},

	// The next projection spares the pattern work (project.go, prune.go, sorted.go, cutoff.go, late.go).
	{Name: "prune", Rule: RulePrune},
	{Name: "index-order", Rule: RuleIndexOrder},
	{Name: "index-min-max", Rule: RuleIndexEdge},
	{Name: "top-k", Rule: RuleTopK},
	{Name: "omit-work", Refinement: RuleOmitWork},

	// An aggregation does without rows (count.go, scangroups.go, shortcut.go).
	{Name: "count", Rule: RuleCount},
	{Name: "scan-groups", Refinement: RuleScanGroups},
	{Name: "columns", Rule: RuleColumns},
	{Name: "path-count", Rule: RulePathCount},
	{Name: "degree-count", Rule: RuleDegreeCount},
	{Name: "end-count", Rule: RuleEndCount},

	// Operators hash what they would search. The plan stays the same.
	{Name: "hash-lookups", Rule: RuleHashLookups},
}

// SwitchOff returns a basis that plans without the rewrite.
func (r Rewrite) SwitchOff(b Basis) Basis {
	b.Rules &^= r.Rule
	b.Without |= r.Refinement
	return b
}
