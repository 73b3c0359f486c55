package boltcopy

import (
	"context"
	"encoding/json"
	"fmt"
)

// Target is the database that gets the copy.
type Target interface {
	// Query runs a read, and returns its only row as JSON.
	Query(ctx context.Context, text string) ([]byte, error)
}

// ask reads the one value of a query.
func ask(ctx context.Context, t Target, text string, into any) error {
	answer, err := t.Query(ctx, text)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(answer, &[]any{into}); err != nil {
		return fmt.Errorf("%s: %w", text, err)
	}
	return nil
}

func countTarget(ctx context.Context, t Target) (c Counts, err error) {
	if err = ask(ctx, t, countNodes, &c.Nodes); err == nil {
		err = ask(ctx, t, countRelationships, &c.Relationships)
	}
	return c, err
}

// targetSchema returns the statements that created the target's indexes and constraints.
func targetSchema(ctx context.Context, t Target) ([]string, error) {
	var indexes, constraints []string
	err := ask(ctx, t, "SHOW INDEXES YIELD createStatement, owningConstraint WHERE owningConstraint IS NULL RETURN collect(createStatement)", &indexes)
	if err == nil {
		err = ask(ctx, t, "SHOW CONSTRAINTS YIELD createStatement RETURN collect(createStatement)", &constraints)
	}
	return append(constraints, indexes...), err // an expiry rule needs its constraint
}

// Compare returns what the source has now, and what the target has gained since the download began.
func (d *Download) Compare(ctx context.Context, s *Source, t Target) (source, gained Counts, err error) {
	if source, err = s.Count(ctx); err != nil {
		return source, gained, fmt.Errorf("count the source: %w", err)
	}
	now, err := countTarget(ctx, t)
	return source, Counts{now.Nodes - d.Before.Nodes, now.Relationships - d.Before.Relationships}, err
}
