package exec

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/cypher/procedures/expiry"
	"github.com/hivellm/nexus/graph/value"
)

// runSchema runs a schema command. One that reads much data pauses like any long run, and ends with the context.
func runSchema(ctx context.Context, q *bind.Query, d *graph.Draft, in *Inputs, sink Sink) (Result, error) {
	if q.Mode == ast.ModeExplain {
		return explainSchema(q, in.PlanOnly, sink)
	}
	if err := sink.Columns(q.Columns); err != nil {
		return Result{}, err
	}
	if d != nil {
		pause := longWorkPause(ctx, in)
		outer := d.OnLongWork(pause)
		defer func() { d.OnLongWork(outer) }()
		if err := pause(); err != nil { // its time counts from its first checkpoint
			return Result{}, err
		}
	}
	var result Result
	if q.Mode == ast.ModeProfile {
		result.Plan = schemaPlan(q)
	}
	var err error
	switch s := q.Schema.(type) {
	case *ast.CreateIndex:
		err = createIndex(ctx, q, s, d, in, &result)
	case *ast.DropIndex:
		err = dropIndex(s, d, in, &result.Stats)
	case *ast.CreateConstraint:
		err = createConstraint(ctx, q, s, d, in, &result.Stats)
	case *ast.DropConstraint:
		err = dropConstraint(s, d, in, &result.Stats)
	case *ast.CreateRole, *ast.DropRole, *ast.Privilege:
		err = runRoleCommand(s, d, in)
	default:
		err = fail(q.Schema, ast.SemanticError, "UnsupportedFeature", "%T is not supported", q.Schema)
	}
	return result, withPosition(q.Text, err)
}

// longWorkPause returns what a schema command calls regularly while it visits many entities.
func longWorkPause(ctx context.Context, in *Inputs) func() error {
	var throttle Throttle
	return func() error { return checkpoint(ctx, time.Now(), &throttle, in.Pacer, 0, 0) }
}

func schemaPlan(q *bind.Query) *plan.Node {
	return &plan.Node{Operator: "Schema", Details: ast.String(q.Schema), Measured: q.Mode == ast.ModeProfile}
}

// explainSchema is explainPlan for a schema command.
func explainSchema(q *bind.Query, only bool, sink Sink) (Result, error) {
	p := schemaPlan(q)
	if only {
		return Result{Plan: p}, sink.Columns(nil)
	}
	if err := sink.Columns(q.Columns); err != nil {
		return Result{}, err
	}
	return Result{Plan: p, Rows: 1}, sink.Row(graph.Empty(), []value.Value{value.String(p.Operator + " " + p.Details)})
}

func entity(t *ast.Target) graph.EntityKind {
	if t.Entity == ast.EntityRelationship {
		return graph.RelationshipEntity
	}
	return graph.NodeEntity
}

func textsOf(names []ast.Name) []string {
	list := make([]string, len(names))
	for i, name := range names {
		list[i] = name.Text
	}
	return list
}

// SchemaName returns the name of an index, a constraint or a database, "" if there is none.
func SchemaName(name *ast.SchemaName, parameters *value.Map) (string, error) {
	switch {
	case name == nil:
		return "", nil
	case name.Parameter == nil:
		return name.Text, nil
	}
	v, ok := parameters.Lookup(name.Parameter.Name)
	switch {
	case !ok:
		return "", missingParameter(name.Parameter.Name, name.Start)
	case v.Kind() != value.KindString || v.Str() == "":
		return "", fail(name, ast.TypeError, "InvalidArgumentType", "the name of an index or constraint must be a non-empty string, found %s", v.Kind())
	}
	return v.Str(), nil
}

// CaptureMode returns the mode that the value of a database's option names. nil is none.
func CaptureMode(option *ast.SchemaName, parameters *value.Map) (graph.CaptureMode, error) {
	if option == nil {
		return graph.CaptureOff, nil
	}
	text := option.Text
	if option.Parameter != nil {
		v, ok := parameters.Lookup(option.Parameter.Name)
		if !ok {
			return graph.CaptureOff, missingParameter(option.Parameter.Name, option.Start)
		} else if v.Kind() == value.KindString {
			text = v.Str()
		}
	}
	mode, known := graph.ParseCaptureMode(text)
	if !known {
		return mode, fail(option, ast.TypeError, "InvalidArgumentValue", "%s must be 'OFF', 'DIFF' or 'FULL'", ast.CaptureOption)
	}
	return mode, nil
}

func createIndex(ctx context.Context, q *bind.Query, s *ast.CreateIndex, d *graph.Draft, in *Inputs, result *Result) error {
	name, err := SchemaName(s.Name, in.Parameters)
	if err != nil {
		return err
	}
	settings, err := indexSettings(ctx, q, s.Options, d, in)
	if err != nil {
		return err
	}
	definition := graph.IndexDefinition{
		Name: name, Kind: indexKinds[s.Kind], Entity: entity(&s.Target), LabelsOrTypes: textsOf(s.Target.Labels),
		Properties: textsOf(s.Target.Properties), Settings: settings,
	}
	if definition.Kind == graph.RangeIndex && expiry.Mentioned(settings) {
		rule := expiry.Creation{Definition: definition, IfNotExists: s.IfNotExists, Server: in.Server, Now: in.Clock.Statement, Pause: longWorkPause(ctx, in)}
		return convertError(s, createRule(rule, d, result))
	}
	if in.FormerSchema {
		_, err = graph.CreateFormerIndex(d, definition)
	} else {
		_, err = d.CreateIndex(definition)
	}
	return counted(s, err, s.IfNotExists, &result.Stats.IndexesAdded)
}

// createRule creates an expiry rule, and warns if it is paused.
func createRule(rule expiry.Creation, d *graph.Draft, result *Result) error {
	created, err := rule.Run(d)
	if err != nil {
		return err
	}
	if created {
		result.Stats.IndexesAdded++
	}
	if reason, paused := expiry.Hold(d.View(), rule.Server); paused {
		result.Warnings.Add(bind.Warning{Code: "EXPIRY_PAUSED", Title: "The rule deletes nothing yet", Description: reason})
	}
	return nil
}

var indexKinds = [...]graph.IndexKind{
	ast.IndexRange: graph.RangeIndex, ast.IndexVector: graph.VectorIndex, ast.IndexFulltext: graph.FulltextIndex,
	ast.IndexText: graph.TextIndex, ast.IndexPoint: graph.PointIndex, ast.IndexLookup: graph.LookupIndex,
}

// indexSettings returns what OPTIONS says of an index: the map in its entry indexConfig.
func indexSettings(ctx context.Context, q *bind.Query, e ast.Expr, d *graph.Draft, in *Inputs) (*value.Map, error) {
	if e == nil {
		return nil, nil
	}
	options, err := withoutRow(ctx, q, e, d, in)
	if err != nil {
		return nil, err
	}
	if options.Kind() != value.KindMap {
		return nil, fail(e, ast.TypeError, "InvalidArgumentType", "OPTIONS must be a MAP, found %s", options.Kind())
	}
	for i := range options.Map().Len() {
		if name, v := options.Map().At(i); name != "indexConfig" && name != "indexProvider" || name == "indexConfig" && v.Kind() != value.KindMap {
			return nil, fail(e, ast.SemanticError, "InvalidArgumentValue", "OPTIONS takes the map `indexConfig`, not `%s`: %s", name, v.Kind())
		}
	}
	settings, _ := options.Map().Lookup("indexConfig")
	if settings.IsNull() {
		return nil, nil
	}
	return settings.Map(), nil
}

// withoutRow evaluates an expression without variables.
func withoutRow(ctx context.Context, q *bind.Query, e ast.Expr, d *graph.Draft, in *Inputs) (value.Value, error) {
	p := &program{text: q.Text, width: q.Width, params: q.Parameters, paramAt: q.ParameterAt, plan: &plan.Plan{Query: q}}
	eval := (&compiler{query: q, plan: p.plan, program: p, names: map[nameOf]int{}}).expr(e)
	r, err := newRun(ctx, p, d.Graph(), nil, in)
	if err != nil {
		return value.Null, err
	}
	return eval(r)
}

var constraintKinds = [...]graph.ConstraintKind{
	ast.ConstraintUnique: graph.Unique, ast.ConstraintNotNull: graph.Exists, ast.ConstraintKey: graph.Key, ast.ConstraintTyped: graph.Typed,
}

func createConstraint(ctx context.Context, q *bind.Query, s *ast.CreateConstraint, d *graph.Draft, in *Inputs, stats *Stats) error {
	name, err := SchemaName(s.Name, in.Parameters)
	if err != nil {
		return err
	}
	settings, err := indexSettings(ctx, q, s.Options, d, in)
	kind, allowed := constraintKinds[s.Kind], graph.ParsePropertyType(s.Type)
	switch {
	case err != nil:
		return err
	case settings.Len() > 0:
		return fail(s.Options, "ArgumentError", "InvalidArgumentValue", "the index of a constraint has no settings")
	case kind == graph.Typed && allowed == 0:
		return fail(s, ast.SemanticError, "InvalidPropertyType",
			"a constraint cannot require %s: it takes types of properties such as STRING, LIST<INTEGER NOT NULL> or VECTOR<FLOAT32>(384), and unions with at most one vector", s.Type)
	case allowed.HasVector() && in.FormerSchema:
		return fail(s, ast.SemanticError, "InvalidPropertyType", "a constraint on the type of a vector needs feature level 24: finalize the upgrade first")
	}
	_, err = d.CreateConstraint(graph.ConstraintDefinition{
		Name: name, Kind: kind, Entity: entity(&s.Target), LabelOrType: s.Target.Labels[0].Text, Properties: textsOf(s.Target.Properties),
		PropertyType: allowed,
	})
	exists, _ := errors.AsType[*graph.AlreadyExistsError](err)
	return counted(s, err, s.IfNotExists && exists != nil && exists.What != "index", &stats.ConstraintsAdded) // an index enforces nothing
}

func dropIndex(s *ast.DropIndex, d *graph.Draft, in *Inputs, stats *Stats) error {
	name, err := SchemaName(&s.Name, in.Parameters)
	if err != nil {
		return err
	}
	return counted(s, d.DropIndex(name), s.IfExists, &stats.IndexesRemoved)
}

func dropConstraint(s *ast.DropConstraint, d *graph.Draft, in *Inputs, stats *Stats) error {
	name, err := SchemaName(&s.Name, in.Parameters)
	if err != nil {
		return err
	}
	return counted(s, d.DropConstraint(name), s.IfExists, &stats.ConstraintsRemoved)
}

// counted counts a successful command. With IF [NOT] EXISTS, it is not an error if there is nothing to do.
func counted(at ast.Node, err error, lenient bool, count *uint64) error {
	if err == nil {
		*count++
		return nil
	}
	err = convertError(at, err)
	if e, ok := err.(*ast.Error); ok && lenient && (e.Detail == "AlreadyExists" || e.Detail == "SchemaNotFound") {
		return nil
	}
	return err
}
