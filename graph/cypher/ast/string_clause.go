package ast

import (
	"slices"
)

func (p *printer) query(q *Query) {
	if q.Cypher25 {
		p.write("CYPHER 25 ")
	}
	switch q.Mode {
	case ModeExplain:
		p.write("EXPLAIN ")
	case ModeProfile:
		p.write("PROFILE ")
	}
	if q.Use != nil {
		p.write("USE graph.byName(")
		if q.Use.Parameter != nil {
			p.expr(q.Use.Parameter)
		} else {
			p.quote(q.Use.Text)
		}
		p.write(") ")
	}
	p.statement(q.Statement)
}

func (p *printer) statement(s Statement) {
	switch x := s.(type) {
	case *RegularQuery:
		p.regular(x)
	default:
		p.schema(s)
	}
}

func (p *printer) regular(q *RegularQuery) {
	for i, part := range q.Parts {
		if i > 0 {
			p.write(" ")
		}
		switch {
		case q.When != nil && q.When[i] == nil:
			p.write("ELSE ")
		case q.When != nil:
			p.bound("WHEN ", q.When[i])
			p.write(" THEN ")
		case i > 0 && q.All:
			p.write("UNION ALL ")
		case i > 0:
			p.write("UNION ")
		}
		p.single(part)
	}
}

func (p *printer) single(q *SingleQuery) {
	for i, clause := range q.Clauses {
		if i > 0 {
			p.write(" ")
		}
		p.clause(clause)
	}
}

func (p *printer) clause(clause Clause) {
	switch c := clause.(type) {
	case *Match:
		p.optional(c.Optional)
		p.write("MATCH ")
		if c.Repeatable {
			p.write("REPEATABLE ELEMENTS ")
		}
		p.paths(c.Paths)
		for _, hint := range c.Hints {
			p.write(" ")
			p.hint(hint)
		}
		p.search(c.Search)
		p.where(c.Where)
	case *LoadCSV:
		p.loadCSV(c)
	case *Unwind:
		p.write("UNWIND ")
		p.expr(c.List)
		p.write(" AS ")
		p.variable(c.Variable)
	case *With:
		p.write("WITH ")
		p.projection(&c.Projection)
		p.where(c.Where)
	case *Return:
		p.write("RETURN ")
		p.projection(&c.Projection)
	case *Next:
		p.write("NEXT")
	case *Finish:
		p.write("FINISH")
	case *Call:
		p.call(c)
	case *CallSubquery:
		p.callSubquery(c)
	case *Show:
		p.show(c)
	default:
		p.updating(clause)
	}
}

func (p *printer) updating(clause Clause) {
	switch c := clause.(type) {
	case *Create:
		p.write("CREATE ")
		p.paths(c.Paths)
	case *Merge:
		p.write("MERGE ")
		p.path(c.Path)
		p.on(" ON CREATE SET ", c.OnCreate, c.LaterParts)
		p.on(" ON MATCH SET ", c.OnMatch, c.LaterParts)
	case *Set:
		p.write("SET ")
		p.setItems(c.Items)
	case *Remove:
		p.write("REMOVE ")
		for i, item := range c.Items {
			p.comma(i)
			p.removeItem(item)
		}
	case *Delete:
		if c.Detach {
			p.write("DETACH ")
		}
		p.write("DELETE ")
		p.list(c.Targets)
	case *Foreach:
		p.write("FOREACH (")
		p.filter(c.Variable, c.List, nil)
		p.write(" |")
		for _, inner := range c.Clauses {
			p.write(" ")
			p.clause(inner)
		}
		p.write(")")
	}
}

func (p *printer) on(keyword string, items, laterParts []SetItem) {
	for i, item := range items {
		if i == 0 || slices.Contains(laterParts, item) {
			p.write(keyword)
		} else {
			p.comma(i)
		}
		p.setItem(item)
	}
}

func (p *printer) setItems(items []SetItem) {
	for i, item := range items {
		p.comma(i)
		p.setItem(item)
	}
}

func (p *printer) setItem(item SetItem) {
	switch s := item.(type) {
	case *SetProperty:
		p.expr(s.Property)
		p.write(" = ")
		p.expr(s.Value)
	case *SetMap:
		p.variable(s.Variable)
		if s.Add {
			p.write(" += ")
		} else {
			p.write(" = ")
		}
		p.expr(s.Value)
	case *SetLabels:
		p.variable(s.Variable)
		p.labelList(s.Labels)
	}
}

func (p *printer) removeItem(item RemoveItem) {
	switch r := item.(type) {
	case *RemoveProperty:
		p.expr(r.Property)
	case *RemoveLabels:
		p.variable(r.Variable)
		p.labelList(r.Labels)
	}
}

func (p *printer) labelList(labels []LabelExpr) {
	for _, label := range labels {
		p.write(":")
		p.labels(label, true)
	}
}

func (p *printer) projection(projection *Projection) {
	if projection.Distinct {
		p.write("DISTINCT ")
	}
	if projection.Star {
		p.write("*")
	}
	for i, item := range projection.Items {
		if i > 0 || projection.Star {
			p.write(", ")
		}
		p.returnItem(item)
	}
	p.groupBy(projection.GroupBy)
	for i, key := range projection.OrderBy {
		if i == 0 {
			p.write(" ORDER BY ")
		}
		p.comma(i)
		p.sortItem(key)
	}
	p.bound(" SKIP ", projection.Skip)
	p.bound(" LIMIT ", projection.Limit)
}

func (p *printer) groupBy(g *GroupBy) {
	switch {
	case g == nil:
	case g.All:
		p.write(" GROUP BY ALL")
	case len(g.Keys) == 0:
		p.write(" GROUP BY ()")
	default:
		p.write(" GROUP BY ")
		p.list(g.Keys)
	}
}

func (p *printer) bound(keyword string, e Expr) {
	if e != nil {
		p.write(keyword)
		p.expr(e)
	}
}

func (p *printer) returnItem(item *ReturnItem) {
	p.expr(item.Expr)
	if item.Alias != nil {
		p.write(" AS ")
		p.variable(item.Alias)
	}
}

func (p *printer) sortItem(key *SortItem) {
	p.expr(key.Expr)
	if key.Descending {
		p.write(" DESC")
	}
}

func (p *printer) optional(yes bool) {
	if yes {
		p.write("OPTIONAL ")
	}
}

func (p *printer) call(c *Call) {
	p.optional(c.Optional)
	p.write("CALL ")
	for i := range c.Namespace {
		p.write(QuoteName(c.Namespace[i].Text), ".")
	}
	p.write(QuoteName(c.Name.Text))
	if !c.Implicit {
		p.write("(")
		p.list(c.Args)
		p.write(")")
	}
	if !c.HasYield {
		return
	}
	p.write(" YIELD ")
	if c.YieldStar {
		p.write("*")
	}
	for i, item := range c.Yield {
		p.comma(i)
		p.write(QuoteVariable(item.Field.Text))
		if item.Variable.Name != item.Field.Text || p.identify != nil {
			p.write(" AS ")
			p.variable(item.Variable)
		}
	}
	p.where(c.Where)
}

func (p *printer) callSubquery(c *CallSubquery) {
	p.optional(c.Optional)
	if !c.Braced {
		p.write("CALL ")
	}
	if c.Scoped {
		p.write("(")
		if c.ImportAll {
			p.write("*")
		}
		for i, variable := range c.Imports {
			p.comma(i)
			p.variable(variable)
		}
		p.write(") ")
	}
	p.write("{ ")
	p.statement(c.Query)
	p.write(" }")
	p.inTransactions(c.Transactions)
}

func (p *printer) show(c *Show) {
	if c.Listing != Terminate {
		p.write("SHOW ")
	}
	switch {
	case c.Listing == RolePrivileges:
		p.write("ROLE ", QuoteName(c.Names.(*StringLiteral).Value), " PRIVILEGES AS COMMANDS")
	case c.Names != nil:
		p.write(c.Listing, " ")
		p.expr(c.Names)
	default:
		p.write(c.Listing)
	}
	if c.HasYield {
		p.write(" YIELD ")
		p.projection(&c.Projection)
	}
	p.where(c.Where)
}

func (p *printer) schema(s Statement) {
	switch x := s.(type) {
	case *CreateIndex:
		p.createIndex(x)
	case *CreateDatabase:
		p.createDatabase(x)
	case *AlterDatabase:
		p.alterDatabase(x)
	case *DropDatabase:
		p.write("DROP DATABASE ")
		p.schemaName(&x.Name)
		p.ifExists(x.IfExists)
	case *CreateRole:
		p.createRole(x)
	case *DropRole:
		p.write("DROP ROLE ", QuoteName(x.Name.Text))
		p.ifExists(x.IfExists)
	case *Privilege:
		p.privilege(x)
	case *DropIndex:
		p.write("DROP INDEX ")
		p.schemaName(&x.Name)
		p.ifExists(x.IfExists)
	case *CreateConstraint:
		p.write("CREATE CONSTRAINT ")
		p.newSchemaName(x.Name, x.IfNotExists)
		p.target(&x.Target)
		p.write(" REQUIRE ")
		enclosed := len(x.Target.Properties) > 1 || p.defining
		if enclosed {
			p.write("(")
		}
		p.targetProperties(QuoteVariable(x.Target.Variable.Name), x.Target.Properties)
		if enclosed {
			p.write(")")
		}
		if x.Kind == ConstraintKey && p.defining {
			p.write([...]string{EntityNode: " IS NODE KEY", EntityRelationship: " IS RELATIONSHIP KEY"}[x.Target.Entity])
		} else {
			p.write(constraintText[x.Kind], x.Type)
		}
		p.bound(" OPTIONS ", x.Options)
	case *DropConstraint:
		p.write("DROP CONSTRAINT ")
		p.schemaName(&x.Name)
		p.ifExists(x.IfExists)
	}
}

func (p *printer) search(x *Search) {
	if x == nil {
		return
	}
	p.write(" SEARCH ", QuoteVariable(x.Variable.Name), " IN (", indexText[x.Kind], " INDEX ")
	if name, ok := x.Index.(*StringLiteral); ok {
		p.write(QuoteVariable(name.Value))
	} else {
		p.expr(x.Index)
	}
	p.write(" FOR ")
	p.expr(x.For)
	p.where(x.Where)
	p.write(" LIMIT ")
	p.expr(x.Limit)
	p.write(")")
	if x.Score != nil {
		p.write(" SCORE AS ")
		p.variable(x.Score)
	}
}

func (p *printer) createIndex(x *CreateIndex) {
	p.write("CREATE ", indexText[x.Kind], " INDEX ")
	p.newSchemaName(x.Name, x.IfNotExists)
	p.target(&x.Target)
	variable := QuoteVariable(x.Target.Variable.Name)
	switch x.Kind {
	case IndexLookup:
		p.write(" ON EACH ", [...]string{EntityNode: "labels", EntityRelationship: "type"}[x.Target.Entity], "(", variable, ")")
	case IndexRange, IndexText, IndexPoint:
		p.write(" ON (")
		p.targetProperties(variable, x.Target.Properties)
		p.write(")")
	case IndexVector:
		p.write(" ON (")
		p.targetProperties(variable, x.Target.Properties[:1])
		p.write(")")
		if len(x.Target.Properties) > 1 {
			p.write(" WITH [")
			p.targetProperties(variable, x.Target.Properties[1:])
			p.write("]")
		}
	case IndexFulltext:
		p.write(" ON EACH [")
		p.targetProperties(variable, x.Target.Properties)
		p.write("]")
	}
	if x.Options != nil {
		p.write(" OPTIONS ")
		p.expr(x.Options)
	}
}

var indexText = [...]string{IndexRange: "RANGE", IndexVector: "VECTOR", IndexFulltext: "FULLTEXT", IndexText: "TEXT", IndexPoint: "POINT", IndexLookup: "LOOKUP"}

var constraintText = [...]string{
	ConstraintUnique: " IS UNIQUE", ConstraintNotNull: " IS NOT NULL", ConstraintKey: " IS KEY", ConstraintTyped: " IS :: ",
}

func (p *printer) schemaName(name *SchemaName) {
	if name.Parameter != nil {
		p.expr(name.Parameter)
		return
	}
	p.defined(name.Text, QuoteVariable)
}

// defined writes a name of the schema.
func (p *printer) defined(name string, quote func(string) string) {
	if p.defining {
		quote = Backtick
	}
	p.write(quote(name))
}

func (p *printer) newSchemaName(name *SchemaName, ifNotExists bool) {
	if name != nil {
		p.schemaName(name)
		p.write(" ")
	}
	if ifNotExists {
		p.write("IF NOT EXISTS ")
	}
	p.write("FOR ")
}

func (p *printer) ifExists(yes bool) {
	if yes {
		p.write(" IF EXISTS")
	}
}

func (p *printer) target(t *Target) {
	open, end := "(", ")"
	if t.Entity == EntityRelationship {
		open, end = "()-[", "]-()"
	}
	p.write(open, QuoteVariable(t.Variable.Name))
	for i, l := range t.Labels {
		if i == 0 {
			p.write(":")
		} else {
			p.write("|")
		}
		p.defined(l.Text, QuoteName)
	}
	p.write(end)
}

func (p *printer) targetProperties(variable string, properties []Name) {
	for i, name := range properties {
		p.comma(i)
		p.write(variable, ".")
		p.defined(name.Text, QuoteName)
	}
}
