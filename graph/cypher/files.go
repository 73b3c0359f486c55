package cypher

import (
	"context"
	"errors"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/graph/value"
)

// Files gives LOAD CSV its files.
type Files = exec.Files

// MaxFiles bounds the files of one query.
const MaxFiles = 256

// FileURL is a file that a query will load.
type FileURL struct {
	URL string
	// Indirect means that the URL comes from the rows of another file.
	Indirect bool
}

// LoadsFiles reports whether the query may run LOAD CSV.
func (q *Query) LoadsFiles() bool { return q.bound.LoadsFiles }

// FileURLs returns the URLs of LOAD CSV that follow from the text, opts.Parameters and the files that opts.Files opens; at most
// MaxFiles+1, each once. It leaves out those that need the graph or a missing parameter, or whose expression fails: the
// run of the query finds them. It may list one that the run never reaches. Errors are *LimitError, or come from opts.Files.
func (q *Query) FileURLs(ctx context.Context, opts Options) ([]FileURL, error) {
	found := &urlSink{}
	opts.Limits.MaxRows = 0
	err := found.collect(ctx, q, opts)
	opts.Parameters = nil
	for _, text := range q.bound.InnerLoads {
		if err != nil || !q.LoadsFiles() {
			break
		}
		inner, invalid := PreparePaced(text, func(bytes int64) error {
			err = exec.Checkpoint(ctx, opts.Pacer, bytes)
			return err
		})
		if invalid == nil {
			err = found.collect(ctx, inner, opts)
		}
	}
	if err == errTooManyURLs {
		err = nil
	}
	return found.urls, err
}

var errTooManyURLs = errors.New("too many URLs")

// urlSink collects the distinct strings in the first column.
type urlSink struct {
	urls     []FileURL
	indirect bool
}

func (s *urlSink) collect(ctx context.Context, q *Query, opts Options) error {
	for _, one := range q.bound.URLQueries() {
		s.indirect = one.ReadsFiles
		_, err := runWith(ctx, &Query{bound: one.Query}, graph.Empty(), nil, opts.inputs(), s)
		if err != nil && !errors.As(err, new(*Error)) {
			return err
		}
	}
	return nil
}

// Columns implements Sink.
func (*urlSink) Columns([]string) error { return nil }

// Row implements Sink.
func (s *urlSink) Row(_ *graph.Graph, row []value.Value) error {
	if row[0].Kind() != value.KindString || slices.ContainsFunc(s.urls, func(u FileURL) bool { return u.URL == row[0].Str() }) {
		return nil
	}
	s.urls = append(s.urls, FileURL{row[0].Str(), s.indirect})
	if len(s.urls) > MaxFiles {
		return errTooManyURLs
	}
	return nil
}
