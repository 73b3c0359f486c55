package fsm

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// imageName names the file of one version. Another release may lay out memory or order values differently, so it has its own.
func imageName(at place, meta graph.Meta) string {
	return fmt.Sprintf("%d-%d-%s-%s.v%d", at.tenant.Number(), at.database, meta.Stamp, meta.Digest, FeatureLevel)
}

// placeOfImage returns the database that a result of imageName is about.
func placeOfImage(name string) (at place, ok bool) {
	var tenant uint64
	_, err := fmt.Sscanf(name, "%d-%d-", &tenant, &at.database)
	at.tenant = tenancy.IDFromNumber(tenant)
	return at, err == nil
}

// load builds the version that records has, from its image if there is one, and reports whether there was.
func (c *Cache) load(at place, records graph.Reader, maxMemoryBytes uint64) (g *graph.Graph, cached bool, err error) {
	if meta, err := graph.LoadMeta(records); err == nil && c.covers(meta) {
		name := imageName(at, meta)
		switch g, err = c.read(name, records, maxMemoryBytes); {
		case err == nil:
			c.hits.Add(1)
			return g, true, nil
		case errors.Is(err, graph.ErrImage):
			c.env.logger.Warn("a file of the graph cache is damaged; the database is loaded from its records", "file", name, "error", errors.Join(err, c.dir.Remove(name)))
		case err != fs.ErrNotExist:
			return nil, false, err
		}
		c.misses.Add(1)
	}
	g, err = graph.LoadWithin(records, maxMemoryBytes)
	return g, false, err
}

// read loads a version from its file. The error is fs.ErrNotExist without one, and wraps graph.ErrImage if it is of no use.
func (c *Cache) read(name string, records graph.Reader, maxMemoryBytes uint64) (*graph.Graph, error) {
	file, err := c.dir.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fs.ErrNotExist
	} else if err != nil {
		return nil, fmt.Errorf("%w: %v", graph.ErrImage, err)
	}
	defer file.Close()
	return graph.LoadImage(file, records, maxMemoryBytes)
}
