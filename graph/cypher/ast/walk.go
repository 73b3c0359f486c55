package ast

// Children calls visit for each direct child of node that is a Statement, a Clause, an Expr, a pattern, a part of a
// projection, a SetItem or a RemoveItem, in source order. Variables are children where they are used, but not where
// they are declared. Names and label expressions are never children, but the values of dynamic labels are.
func Children(node Node, visit func(Node)) {
	switch n := node.(type) {
	case *Query:
		schemaNameChild(n.Use, visit)
		visit(n.Statement)
	case *RegularQuery:
		for i, part := range n.Parts {
			if n.When != nil {
				visitExpr(n.When[i], visit)
			}
			visit(part)
		}
	case *SingleQuery:
		for _, clause := range n.Clauses {
			visit(clause)
		}
	case *CreateIndex:
		schemaNameChild(n.Name, visit)
		visitExpr(n.Options, visit)
	case *DropIndex:
		schemaNameChild(&n.Name, visit)
	case *CreateDatabase:
		schemaNameChild(&n.Name, visit)
		schemaNameChild(n.CopyOf, visit)
		schemaNameChild(n.Capture, visit)
	case *AlterDatabase:
		schemaNameChild(&n.Name, visit)
		schemaNameChild(n.Capture, visit)
	case *DropDatabase:
		schemaNameChild(&n.Name, visit)
	case *CreateConstraint:
		schemaNameChild(n.Name, visit)
		visitExpr(n.Options, visit)
	case *DropConstraint:
		schemaNameChild(&n.Name, visit)
	case Clause:
		clauseChildren(n, visit)
	case Expr:
		exprChildren(n, visit)
	default:
		partChildren(node, visit)
	}
}

// Walk calls visit for node and, if visit returns true, for everything below it, parents first.
func Walk(node Node, visit func(Node) bool) {
	if !visit(node) {
		return
	}
	Children(node, func(child Node) { Walk(child, visit) })
}

// ExprChildren calls visit for the nearest expressions below e, including those in patterns. It does not enter the
// query of a Subquery, whose variables have a scope of their own.
func ExprChildren(e Expr, visit func(Expr)) {
	if _, ok := e.(*Subquery); ok {
		return
	}
	Children(e, func(child Node) { nearestExpr(child, visit) })
}

// WalkExpr calls visit for e and, if visit returns true, for the expressions below it as ExprChildren finds them,
// parents first.
func WalkExpr(e Expr, visit func(Expr) bool) {
	if !visit(e) {
		return
	}
	ExprChildren(e, func(child Expr) { WalkExpr(child, visit) })
}

func nearestExpr(node Node, visit func(Expr)) {
	if e, ok := node.(Expr); ok {
		visit(e)
		return
	}
	Children(node, func(child Node) { nearestExpr(child, visit) })
}

func schemaNameChild(name *SchemaName, visit func(Node)) {
	if name != nil && name.Parameter != nil {
		visit(name.Parameter)
	}
}

func visitExpr(e Expr, visit func(Node)) {
	if e != nil {
		visit(e)
	}
}

func visitLabels(labels []LabelExpr, visit func(Node)) {
	for _, e := range labels {
		for _, dynamic := range DynamicLabels(e) {
			visit(dynamic.Value)
		}
	}
}

func visitExprs(list []Expr, visit func(Node)) {
	for _, e := range list {
		visit(e)
	}
}

func clauseChildren(clause Clause, visit func(Node)) {
	switch c := clause.(type) {
	case *Match:
		visitPaths(c.Paths, visit)
		if x := c.Search; x != nil {
			for _, e := range [...]Expr{x.Index, x.For, x.Where, x.Limit} {
				visitExpr(e, visit)
			}
		}
		visitExpr(c.Where, visit)
	case *Create:
		visitPaths(c.Paths, visit)
	case *Merge:
		visit(c.Path)
		visitSetItems(c.OnCreate, visit)
		visitSetItems(c.OnMatch, visit)
	case *Set:
		visitSetItems(c.Items, visit)
	case *Remove:
		for _, item := range c.Items {
			visit(item)
		}
	case *Delete:
		visitExprs(c.Targets, visit)
	case *LoadCSV:
		visit(c.URL)
	case *Unwind:
		visit(c.List)
	case *With:
		projectionChildren(&c.Projection, visit)
		visitExpr(c.Where, visit)
	case *Return:
		projectionChildren(&c.Projection, visit)
	case *Foreach:
		visit(c.List)
		for _, inner := range c.Clauses {
			visit(inner)
		}
	case *Call:
		visitExprs(c.Args, visit)
		visitExpr(c.Where, visit)
	case *Show:
		visitExpr(c.Names, visit)
		projectionChildren(&c.Projection, visit)
		visitExpr(c.Where, visit)
	case *CallSubquery:
		for _, variable := range c.Imports {
			visit(variable)
		}
		visit(c.Query)
		if c.Transactions != nil {
			visitExpr(c.Transactions.Workers, visit)
			visitExpr(c.Transactions.Rows, visit)
			if keys := c.Transactions.DisjointBy; keys != nil {
				visit(keys)
			}
			visitExpr(c.Transactions.RetryFor, visit)
		}
	}
}

func projectionChildren(p *Projection, visit func(Node)) {
	for _, item := range p.Items {
		visit(item)
	}
	if p.GroupBy != nil {
		visitExprs(p.GroupBy.Keys, visit)
	}
	for _, key := range p.OrderBy {
		visit(key)
	}
	visitExpr(p.Skip, visit)
	visitExpr(p.Limit, visit)
}

func visitPaths(paths []*PathPattern, visit func(Node)) {
	for _, path := range paths {
		visit(path)
	}
}

func visitSetItems(items []SetItem, visit func(Node)) {
	for _, item := range items {
		visit(item)
	}
}

func partChildren(node Node, visit func(Node)) {
	switch n := node.(type) {
	case *PathPattern:
		for i, nodePattern := range n.Nodes {
			visit(nodePattern)
			if i < len(n.Relationships) {
				visit(n.Relationships[i])
			}
		}
		if n.Selector != nil {
			visit(n.Selector.Count)
		}
		visitExpr(n.Where, visit)
	case *NodePattern:
		visitLabels([]LabelExpr{n.Labels}, visit)
		visitExpr(n.Properties, visit)
		visitExpr(n.Where, visit)
	case *RelationshipPattern:
		if n.Repeated != nil {
			visit(n.Repeated)
		}
		visitLabels([]LabelExpr{n.Types}, visit)
		visitExpr(n.Properties, visit)
		visitExpr(n.Where, visit)
	case *ReturnItem:
		visit(n.Expr)
	case *SortItem:
		visit(n.Expr)
	case *SetProperty:
		visit(n.Property)
		visit(n.Value)
	case *SetMap:
		visit(n.Variable)
		visit(n.Value)
	case *SetLabels:
		visit(n.Variable)
		visitLabels(n.Labels, visit)
	case *RemoveProperty:
		visit(n.Property)
	case *RemoveLabels:
		visit(n.Variable)
		visitLabels(n.Labels, visit)
	}
}

func exprChildren(e Expr, visit func(Node)) {
	switch x := e.(type) {
	case *ListLiteral:
		visitExprs(x.Items, visit)
	case *MapLiteral:
		for i := range x.Entries {
			visit(x.Entries[i].Value)
		}
	case *Property:
		visit(x.Target)
	case *Index:
		visit(x.Target)
		visit(x.Index)
	case *Slice:
		visit(x.Target)
		visitExpr(x.From, visit)
		visitExpr(x.To, visit)
	case *LabelTest:
		visit(x.Target)
		visitLabels([]LabelExpr{x.Labels}, visit)
	case *Unary:
		visit(x.Operand)
	case *Binary:
		visit(x.Left)
		visit(x.Right)
	case *Chain:
		visitExprs(x.Operands, visit)
	case *IsNull:
		visit(x.Operand)
	case *TypeTest:
		visit(x.Operand)
	case *FunctionCall:
		visitExprs(x.Args, visit)
	case *Case:
		caseChildren(x, visit)
	case *MapProjection:
		visit(x.Subject)
		for i := range x.Items {
			visitExpr(x.Items[i].Value, visit)
		}
	case *Subquery:
		visit(x.Query)
	case *PatternExpr:
		visit(x.Pattern)
	default:
		comprehensionChildren(e, visit)
	}
}

func caseChildren(c *Case, visit func(Node)) {
	visitExpr(c.Subject, visit)
	for i := range c.Alternatives {
		visitExpr(c.Alternatives[i].When, visit)
		visitExprs(c.Alternatives[i].Tests, visit)
		visit(c.Alternatives[i].Then)
	}
	visitExpr(c.Else, visit)
}

func comprehensionChildren(e Expr, visit func(Node)) {
	switch x := e.(type) {
	case *ListComprehension:
		visit(x.List)
		visitExpr(x.Where, visit)
		visitExpr(x.Projection, visit)
	case *PatternComprehension:
		visit(x.Pattern)
		visitExpr(x.Where, visit)
		visit(x.Projection)
	case *Quantifier:
		visit(x.List)
		visitExpr(x.Where, visit)
	case *Reduce:
		visit(x.Initial)
		visit(x.List)
		visit(x.Step)
		visitExpr(x.Predicate, visit)
	}
}

// PatternVariable returns the variable of a node or relationship pattern, which Children leaves out although it may be
// a use. It returns nil for an anonymous pattern and for any other node.
func PatternVariable(node Node) *Variable {
	switch n := node.(type) {
	case *NodePattern:
		return n.Variable
	case *RelationshipPattern:
		return n.Variable
	}
	return nil
}
