package memory

import (
	"context"
	"errors"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/query"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/fulltext"
	"github.com/hivellm/nexus/graph/value"
)

// Database is where a memory is kept.
type Database interface {
	// View shows the newest version.
	View(query.Viewer) error
	// Run runs a statement that returns no rows.
	Run(statement string, parameters *value.Map) error
}

// Memory is the memory in a database, for one call. Errors of its methods are *refusal.Error.
type Memory struct {
	Database Database
	// Scope names one of the database's separate memories; "" for the default one.
	Scope string
	// Upgraded says that all nodes can keep the index of words.
	Upgraded bool
	// Size returns the length of an answer, or of a part of one, as the caller will get it.
	Size func(any) int
}

// The names of the indexes.
const (
	nameIndex    = "nexus_memory_names"
	wordIndex    = "nexus_memory_words"
	turnIndex    = "nexus_memory_turns"
	meaningIndex = "nexus_memory_meaning"
)

// wordFields are the properties in wordIndex. The last one repeats the name of a fact's entity.
var wordFields = []string{"name", "aliases", "entityType", "observations", "text", "topic", "speaker", "episode", "about"}

// read calls f with the newest version.
func (m Memory) read(f func(*view) error) error {
	return m.Database.View(func(g *graph.Graph, pace func(int64) error) error {
		v := newView(g, m.Scope, pace)
		err := f(v)
		if v.err != nil {
			return v.err
		}
		return err
	})
}

// A write that met another one is planned again, after a random pause that grows.
const (
	maxAttempts = 200
	maxPause    = 50 * time.Millisecond
)

// write plans changes on the newest version and applies them. f may be called several times.
func (m Memory) write(ctx context.Context, f func(*plan) error) error {
	for attempt := 1; attempt <= maxAttempts && ctx.Err() == nil; attempt++ {
		var s update
		err := m.read(func(v *view) error {
			p := newPlan(v)
			if err := f(p); err != nil {
				return err
			}
			s = p.update()
			return nil
		})
		if err != nil || len(s.steps) == 0 {
			return err
		}
		if err := m.Database.Run(s.query(m.Scope != "")); !worthRepeating(err) {
			return err
		}
		time.Sleep(rand.N(min(time.Duration(attempt)*time.Millisecond, maxPause)))
	}
	return refusal.New(refusal.Conflict, "Others kept changing the same facts, and nothing was changed: call again")
}

// worthRepeating reports whether a statement failed only because of the moment at which it ran.
func worthRepeating(err error) bool {
	var e *refusal.Error
	return errors.As(err, &e) && (strings.Contains(e.Detail, outdated) || strings.Contains(e.Detail, graph.ErrBuilding.Error()))
}

// needs says what a write is about to store.
type needs struct{ embeddings, turns bool }

// createIndexes creates the indexes that are missing.
func (m Memory) createIndexes(n needs) error {
	const searched = " IF NOT EXISTS FOR (n:" + labelEntity + "|" + labelFact + "|" + labelEntry + ") ON "
	var missing []string
	err := m.read(func(v *view) error {
		if label := v.label(labelFact); n.turns && !v.hasRangeIndex(label, propertyTurn) {
			missing = append(missing, "CREATE INDEX "+v.indexName(turnIndex)+" IF NOT EXISTS FOR (n:"+label+") ON (n."+propertyTurn+")")
		}
		if m.Scope != "" {
			if !v.hasIndex(scopeIndex) {
				missing = append(missing, "CREATE INDEX "+scopeIndex+" IF NOT EXISTS FOR (n:"+labelScoped+") ON (n."+propertyScope+")")
			}
			return nil
		}
		if !v.hasRangeIndex(labelEntity, "name") {
			missing = append(missing, "CREATE INDEX "+nameIndex+" IF NOT EXISTS FOR (n:Entity) ON (n.name)")
		}
		if m.Upgraded && !v.hasIndex(wordIndex) {
			missing = append(missing, "CREATE FULLTEXT INDEX "+wordIndex+searched+"EACH [n."+strings.Join(wordFields, ", n.")+
				"] OPTIONS {indexConfig: {`fulltext.analyzer`: '"+fulltext.FoldingAnalyzer+"'}}")
		}
		if n.embeddings && !v.hasIndex(meaningIndex) {
			missing = append(missing, "CREATE VECTOR INDEX "+meaningIndex+searched+"n.embedding")
		}
		return nil
	})
	for i := 0; err == nil && i < len(missing); i++ {
		err = m.Database.Run(missing[i], nil)
	}
	return err
}
