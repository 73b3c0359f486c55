package shapes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/scripts/bench/report"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	importColumns  = "nodes: | relationships: | `nexus import`: | records a second: | Kuzu's `COPY`: | ratio:"
	restartColumns = "nodes: | relationships: | loaded from | from the start to the first answer: | private memory, MiB:"
)

// loadingScales are the sizes of the graph forum, as multiples of Options.Scale.
var loadingScales = []float64{0.25, 1, 4}

// MeasureLoading measures the import of graphs of several sizes, and the median of some restarts of their node.
func MeasureLoading(ctx context.Context, o Options, restarts int, out *report.Report) (err error) {
	if o.Binary == "" {
		if o.Binary, err = cluster.Build(ctx, cluster.Variant{}); err != nil {
			return err
		}
	}
	for _, scale := range loadingScales {
		folder, err := os.MkdirTemp("", "nexus-loading-")
		if err != nil {
			return err
		}
		l := loading{Options: o, data: generate("forum", scale*o.Scale), folder: folder, out: out}
		if err := errors.Join(l.measure(ctx, restarts), os.RemoveAll(folder)); err != nil {
			return err
		}
	}
	return nil
}

// loading is the measurement of one graph. Its folder has the CSV files and Nexus's data.
type loading struct {
	Options
	data   *dataset
	folder string
	out    *report.Report
}

func (l loading) measure(ctx context.Context, restarts int) error {
	if err := l.data.writeCSV(l.folder); err != nil {
		return err
	}
	own, err := l.importIntoNexus(ctx)
	if err != nil {
		return err
	}
	peer, ratio := "–", "–"
	if l.Kuzu != "" {
		took, err := l.importIntoKuzu(ctx)
		if err != nil {
			return err
		}
		peer, ratio = report.Time(float64(took)), report.Number(own.Seconds()/took.Seconds())
	}
	nodes, relationships := l.data.size()
	l.out.Results.Row(importColumns, report.Count(nodes), report.Count(relationships),
		report.Time(float64(own)), report.Number(float64(nodes+relationships)/own.Seconds()), peer, ratio)
	for _, source := range []string{"its image", "its records"} {
		var times, memory load.Series
		for range restarts {
			took, bytes, err := l.restart(ctx, source == "its image")
			if err != nil {
				return fmt.Errorf("load from %s: %w", source, err)
			}
			times, memory = append(times, float64(took)), append(memory, float64(bytes)/(1<<20))
		}
		l.out.Results.Row(restartColumns, report.Count(nodes), report.Count(relationships), source,
			report.Time(times.Spread().Median), report.Number(memory.Spread().Median))
	}
	return nil
}

// importIntoNexus ends with an orderly stop, which writes the image.
func (l loading) importIntoNexus(ctx context.Context) (time.Duration, error) {
	began := time.Now()
	n, err := startNexus(ctx, l.Binary, l.folder)
	if err != nil {
		return 0, err
	}
	defer n.close()
	if err := n.load(ctx, l.Binary, l.folder, l.data, l.folder); err != nil {
		return 0, err
	}
	return time.Since(began), cmp.Or(n.Process.Signal(syscall.SIGTERM), n.Wait())
}

func (l loading) importIntoKuzu(ctx context.Context) (time.Duration, error) {
	folder, err := os.MkdirTemp(l.folder, kuzuName)
	if err != nil {
		return 0, err
	}
	began := time.Now()
	k, err := kuzuAt(kuzuName, l.Kuzu)(ctx, folder, l.data, l.folder)
	if err != nil {
		return 0, err
	}
	defer k.close()
	l.out.Results.Peer(k.(*kuzu).version())
	return time.Since(began), nil
}

// restart returns the time until a new process has answered from the graph, and its memory then.
func (l loading) restart(ctx context.Context, fromImage bool) (took time.Duration, bytes uint64, err error) {
	cache := filepath.Join(l.folder, "data", provision.FolderCache)
	if !fromImage {
		err = os.RemoveAll(cache)
	} else if images, readErr := os.ReadDir(cache); len(images) == 0 {
		err = cmp.Or(readErr, errors.New("the node has written no image"))
	}
	if err != nil {
		return 0, 0, err
	}
	began := time.Now()
	n, err := startNexus(ctx, l.Binary, l.folder)
	if err != nil {
		return 0, 0, err
	}
	defer n.close()
	rows, err := n.ask(ctx, "MATCH (m:Member {id: 7}) RETURN m.mail, COUNT { () }", nil, loadLimit)
	took = time.Since(began)
	if nodes, _ := l.data.size(); err != nil || fmt.Sprint(rows) != fmt.Sprintf("[[mail7 %d]]", nodes) {
		return 0, 0, cmp.Or(err, fmt.Errorf("the answer is %v, but %d nodes were imported", rows, nodes))
	}
	bytes, err = cluster.PrivateBytesOf(n.pid())
	return took, bytes, err
}

func (d *dataset) size() (nodes, relationships int) {
	for _, t := range d.tables {
		if t.from == nil {
			nodes += t.rows
		} else {
			relationships += t.rows
		}
	}
	return nodes, relationships
}
