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
	// RuleTopK keeps no more sorted rows than LIMIT needs.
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
	endOfRules
)

// AllRules is the set of all rules.
const AllRules = endOfRules - 1

// RuleNames are the names of the rules, in the order of their bits.
var RuleNames = []string{
	"start-by-counts", "label-scan", "index-seek", "index-in", "index-range", "expand-into", "push-filters", "top-k", "count",
	"node-by-id", "type-scan", "index-composite", "index-prefix", "index-exists", "index-order", "index-min-max", "relationship-index",
	"columns", "path-count", "degree-count", "end-count", "both-ends", "index-text", "index-point",
}

func (r Rules) has(rule Rules) bool { return r&rule != 0 }
