package exec

import "github.com/hivellm/nexus/graph"

// schemaWriter implements fn.SchemaWriter on the draft of a run.
type schemaWriter struct{ run *run }

func (w schemaWriter) CreateIndex(definition graph.IndexDefinition) error {
	_, err := w.run.draft.CreateIndex(definition)
	return w.count(err, &w.run.stats.IndexesAdded)
}

func (w schemaWriter) CreateConstraint(definition graph.ConstraintDefinition) error {
	_, err := w.run.draft.CreateConstraint(definition)
	return w.count(err, &w.run.stats.ConstraintsAdded)
}

// Draft is for the procedures that pause and resume expiry.
func (w schemaWriter) Draft() *graph.Draft { return w.run.draft }

// SetState is for the procedures that write state records.
func (w schemaWriter) SetState(name, text string) error {
	return graph.SetState(w.run.draft, name, text)
}

func (w schemaWriter) DropIndex(name string) error {
	return w.count(w.run.draft.DropIndex(name), &w.run.stats.IndexesRemoved)
}

func (w schemaWriter) DropConstraint(name string) error {
	return w.count(w.run.draft.DropConstraint(name), &w.run.stats.ConstraintsRemoved)
}

func (w schemaWriter) count(err error, counter *uint64) error {
	if err != nil {
		return err
	}
	*counter++
	return w.run.step()
}
