package statement

import (
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/parse"
)

const (
	// longQueryBytes is the length from which the parser, which has no checkpoints, takes longer than a time slice.
	longQueryBytes = 16 << 10
	// tokenBytes is the memory of a parsed and planned query for each of its tokens.
	tokenBytes = 96
)

// Parse prepares the query of a request, and authorizes nothing. One that is not cached takes time slices of the request's load, which
// holds its memory until the request ends or parses another. The load has no time slice afterwards.
func (pr *Preparer) Parse(request Request) (*cypher.Query, error) {
	load := request.Load
	if err := load.Stopped(); err != nil {
		return nil, err
	}
	if request.IsImportStep() {
		return pr.plans.Prepare(importStepQuery)
	}
	defer load.Yield()
	var textBytes int64
	if len(request.Query) >= longQueryBytes && len(request.Query) <= parse.MaxTextBytes {
		if err := load.Hold(); err != nil {
			return nil, err
		}
		textBytes = int64(len(request.Query))
		for range parse.Tokens(request.Query) {
			textBytes += tokenBytes
		}
		if err := load.SetScratch(textBytes); err != nil {
			return nil, err
		}
	}
	query := pr.plans.Find(request.Query)
	if query != nil && !(request.expectsNeo4j() && query.DiffersForNeo4j()) {
		return query, nil
	}
	pace := checkpointOf(load, textBytes)
	query, err := pr.plans.PreparePaced(request.Query, pace)
	if err != nil || !request.expectsNeo4j() {
		return query, err
	}
	return query.AsNeo4j(pace)
}

// checkpointOf returns the checkpoint for preparing a query under a load that holds textBytes for its text.
func checkpointOf(load *running.Load, textBytes int64) cypher.Checkpoint {
	return func(bytes int64) error {
		if err := load.SetScratch(textBytes + bytes); err != nil {
			return err
		}
		return load.Pace()
	}
}
