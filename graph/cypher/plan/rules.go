package plan

// Rules is a set of optimizer rules.
type Rules uint32

// The rules.
const (
	// RuleStartByCounts starts a pattern at the node with the fewest candidates instead of the leftmost one.
	RuleStartByCounts Rules = 1 << iota
	// RuleLabelScan scans only the nodes with a label.
	RuleLabelScan
	// RuleIndexSeek looks up equal values in an index, and RuleIndexIn the values of a list.
	RuleIndexSeek
	RuleIndexIn
	// RuleIndexRange scans a range of an index.
	RuleIndexRange
	// RuleExpandInto follows relationships between two known nodes before those that find new ones.
	RuleExpandInto
	// RulePushFilters checks each condition as early as possible.
	RulePushFilters
	// RuleTopK keeps no more sorted rows than LIMIT needs, and spares the others what work it can.
	RuleTopK
	// RuleCount reads the count of all nodes, of a label or of a type from the graph's statistics.
	RuleCount
	// RuleNodeByID looks up a node, or a relationship, by its id or elementId.
	RuleNodeByID
	// RuleTypeScan starts a pattern at the relationships of a type if there are fewer of them than candidate nodes.
	RuleTypeScan
	// RuleIndexComposite uses an index on several properties even if some of them have no equality condition.
	RuleIndexComposite
	// RuleIndexPrefix looks up a prefix in an index.
	RuleIndexPrefix
	// RuleIndexExists scans a whole index instead of a label.
	RuleIndexExists
	// RuleIndexOrder scans an index in the order of ORDER BY instead of sorting.
	RuleIndexOrder
	// RuleIndexEdge reads min and max from the ends of an index.
	RuleIndexEdge
	// RuleRelationshipIndex starts a pattern at the relationships in an index.
	RuleRelationshipIndex
	// RuleColumns aggregates a label scan from columns of properties.
	RuleColumns
	// RulePathCount counts the matches of a short chain in the whole graph by multiplying degrees.
	RulePathCount
	// RuleDegreeCount counts the last relationships of a pattern by the degree of their node.
	RuleDegreeCount
	// RuleEndCount counts the distinct nodes at the end of a short chain without a row for each path.
	RuleEndCount
	// RuleBothEnds searches selected paths from both ends if few nodes can end them.
	RuleBothEnds
	// RuleIndexText and RuleIndexPoint use text and point indexes.
	RuleIndexText
	RuleIndexPoint
	// RuleMergeClauses plans consecutive MATCH clauses as one query graph, moves conditions through WITH, and gives them a normal form.
	RuleMergeClauses
	// RuleSemiJoin starts a pattern inside an EXISTS or a pattern predicate.
	RuleSemiJoin
	// RuleJoinOrder searches for the cheapest order of the starts and relationships of a query graph.
	RuleJoinOrder
	// RuleHashJoin finds nodes with an equal value in a hash table instead of scanning for each row.
	RuleHashJoin
	// RuleHashLookups looks up IN in a hash table of its list, and a second known node among the hashed neighbours of the first.
	RuleHashLookups
	// RuleUnionSeek looks up each alternative of an OR or of labels, and each id of a list.
	RuleUnionSeek
	// RulePrune searches a variable-length relationship breadth first if only its ends, its existence or its least length matter.
	RulePrune
	// RulePushAggregates counts the branches of a pattern that an aggregation does not read, instead of listing them.
	RulePushAggregates
)

// AllRules is the set of all rules.
const AllRules = RulePushAggregates | (RulePushAggregates - 1)

// WrittenOrderRules plan each clause alone. Tests compare the other plans with theirs.
const WrittenOrderRules = RuleMergeClauses - 1

func (r Rules) has(rule Rules) bool { return r&rule != 0 }

// Refinements is a set of the rules for which Rules has no bits left. They need RulePushAggregates.
type Refinements uint64

// The refinements.
const (
	// RuleCountPairs also counts branches that could take the same relationship, or whose nodes must differ.
	RuleCountPairs Refinements = 1 << iota
	// RuleCountNested counts branches in and before OPTIONAL MATCH, and in COUNT { }.
	RuleCountNested
	// RuleScanGroups groups a whole scan by the ids of labels and types, and by a relationship's property.
	RuleScanGroups
	// RuleOmitWork spares rows the work that cannot change the result, or does it later.
	RuleOmitWork
)

func (r Refinements) has(rule Refinements) bool { return r&rule != 0 }
