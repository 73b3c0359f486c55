package boltcopy

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"

	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/value"
)

const (
	// blockIDs is the size of the ranges of ids that are passed over if they are empty.
	blockIDs = 1024
	// pageIDs is the number of ids in one query, until the source finds that too large.
	pageIDs = 8 * blockIDs
)

// paging says how entities are read. A page seeks each id of a range: SKIP, or a comparison of ids, would scan the whole
// database for each page.
type paging struct {
	// all is a pattern for the entities whose ids make the pages; by is their variable.
	all, by string
	// pattern finds the entities e of one id; columns follow their id and properties.
	pattern, columns string
}

const relationshipColumns = "type(e), id(a), id(b)"

var (
	nodePages         = paging{"(e)", "e", "(e)", "labels(e)"}
	relationshipPages = paging{"()-[e]->()", "e", "(a)-[e]->(b)", relationshipColumns}
	// Memgraph seeks a relationship by its id only if it was started with a flag.
	outgoingPages = paging{"(a)", "a", "(a)-[e]->(b)", relationshipColumns}
)

func (p paging) query() string {
	return fmt.Sprintf("UNWIND range($first, $last) AS i MATCH %s WHERE id(%s) = i RETURN id(e), properties(e), %s", p.pattern, p.by, p.columns)
}

// blocks returns the numbers of the blocks that have entities, in rising order.
func (p paging) blocks(ctx context.Context, s *Source) ([]int64, error) {
	found, err := one[[]any](ctx, s, fmt.Sprintf("MATCH %s WITH DISTINCT id(%s) / %d AS block RETURN collect(block) AS found", p.all, p.by, blockIDs))
	blocks := make([]int64, len(found))
	for i, item := range found {
		blocks[i], _ = item.(int64)
	}
	slices.Sort(blocks)
	return blocks, err
}

// nextRange returns up to size ids from next on, all in blocks that have entities.
func nextRange(blocks []int64, next, size int64) (first, last int64, found bool) {
	at, _ := slices.BinarySearch(blocks, next/blockIDs)
	if at == len(blocks) {
		return 0, 0, false
	}
	first = max(next, blocks[at]*blockIDs)
	for at+1 < len(blocks) && blocks[at+1] == blocks[at]+1 && blocks[at+1]*blockIDs < first+size {
		at++
	}
	return first, min(first+size, (blocks[at]+1)*blockIDs) - 1, true
}

// readEntities reads the rest of the nodes, or of the relationships.
func (d *Download) readEntities(ctx context.Context, s *Source) error {
	p := nodePages
	if d.Phase == readRelationships {
		p = relationshipPages
		if d.memgraph {
			p = outgoingPages
		}
	}
	blocks, err := p.blocks(ctx, s)
	if err != nil {
		return err
	}
	for size := int64(pageIDs); ; {
		first, last, found := nextRange(blocks, d.Next, size)
		if !found {
			return nil
		}
		switch err := d.readPage(ctx, s, p.query(), first, last); {
		case tooLarge(err) && last > first:
			size = (last - first + 1) / 2
		case err != nil:
			return fmt.Errorf("read the ids from %d to %d: %w", first, last, err)
		}
	}
}

// readPage adds a range of ids to the file, or nothing.
func (d *Download) readPage(ctx context.Context, s *Source, query string, first, last int64) error {
	before := d.Progress.clone()
	var line []byte
	err := retry(ctx, func() error {
		err := s.run(ctx, query, map[string]any{"first": first, "last": last}, func(r *neo4j.Record) (err error) {
			if line, err = d.appendEntity(line[:0], r.Values); err != nil {
				return err
			}
			return d.write(line)
		})
		if err != nil {
			if err := d.rewind(before); err != nil {
				return err
			}
		}
		return err
	})
	if err != nil {
		return err
	}
	d.Next = last + 1
	if d.Report != nil {
		d.Report(d.Progress)
	}
	if time.Since(d.saved) < saveEvery {
		return nil
	}
	return d.save()
}

// appendEntity appends the line for a row of paging.query.
func (d *Download) appendEntity(dst []byte, columns []any) ([]byte, error) {
	kind, width := "node", 3
	if d.Phase == readRelationships {
		kind, width = "relationship", 5
	}
	if len(columns) != width {
		return nil, fmt.Errorf("the source has sent %d columns for a %s", len(columns), kind)
	}
	id, _ := columns[0].(int64)
	properties := d.properties(kind, id, columns[1])
	dst = append(append(append(dst, `{"type":"`...), kind...), '"')
	if d.Phase == readNodes || !d.memgraph { // ids that do not rise cannot be kept
		dst = appendID(append(dst, ','), id)
	}
	if d.Phase == readNodes {
		d.Read.Nodes++
		dst = answer.AppendTexts(append(dst, `,"labels":`...), textsOf(columns[2]))
	} else {
		d.Read.Relationships++
		name, _ := columns[2].(string)
		start, _ := columns[3].(int64)
		end, _ := columns[4].(int64)
		dst = value.AppendJSONString(append(dst, `,"label":`...), name)
		dst = append(appendID(append(appendID(append(dst, `,"start":{`...), start), `},"end":{`...), end), '}')
	}
	return append(appendProperties(dst, properties), "}\n"...), nil
}

func appendID(dst []byte, id int64) []byte {
	return append(strconv.AppendInt(append(dst, `"id":"`...), id, 10), '"')
}

// appendProperties appends the field "properties", and "types" for the values that JSON lacks.
func appendProperties(dst []byte, properties *value.Map) []byte {
	dst = value.AppendJSON(append(dst, `,"properties":`...), value.MapOf(properties))
	var tags value.MapBuilder
	for i := range properties.Len() {
		if key, v := properties.At(i); !record.Tag(v).IsNull() {
			tags.Set(key, record.Tag(v))
		}
	}
	// Also without tags, the field tells the import that texts which look like dates are texts.
	return value.AppendJSON(append(dst, `,"types":`...), value.MapOf(tags.Map()))
}
