package export

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// reservedWriter fails a test if it gets much more at once than is reserved.
type reservedWriter struct {
	t        *testing.T
	reserved int64
}

func (w *reservedWriter) Write(text []byte) (int, error) {
	if int64(len(text)) > w.reserved+2*chunkBytes {
		w.t.Errorf("%d bytes of text, of which %d are reserved", len(text), w.reserved)
	}
	return len(text), nil
}

func TestWrite_ReservesTheTextOfAnItem(t *testing.T) {
	marks := strings.Repeat(`"&`, 5000)
	for name, fill := range map[string]func(d *graph.Draft) error{
		"labels": func(d *graph.Draft) error {
			var labels []string
			for i := range 100 {
				labels = append(labels, marks+strings.Repeat("a", i))
			}
			_, err := d.CreateNode(labels, nil)
			return err
		},
		"a property": func(d *graph.Draft) error {
			_, err := d.CreateNode(nil, value.NewMap([]string{"k"}, []value.Value{value.String(strings.Repeat(marks, 100))}))
			return err
		},
	} {
		d := graph.NewDraft(graph.Empty(), graph.VersionID{}, graph.DraftLimits{})
		if err := fill(d); err != nil {
			t.Fatal(err)
		}
		for _, format := range Formats {
			t.Run(name+" as "+format.Name, func(t *testing.T) {
				e, _ := New(format.Name, "")
				out := &reservedWriter{t: t}
				if _, err := e.Write(t.Context(), out, d.Graph(), func(bytes int64) error { out.reserved = bytes; return nil }); err != nil {
					t.Fatal(err)
				}
			})
		}
	}
}

func TestWrite_StopsAmongTheNames(t *testing.T) {
	d := graph.NewDraft(graph.Empty(), graph.VersionID{}, graph.DraftLimits{})
	for i := range 200 {
		if _, err := d.CreateNode([]string{strings.Repeat("a", 10_000+i)}, nil); err != nil {
			t.Fatal(err)
		}
	}
	e, _ := New("jsonl", "")
	var first int64
	_, err := e.Write(t.Context(), io.Discard, d.Graph(), func(bytes int64) error {
		if first = bytes; bytes > 0 {
			return context.Canceled
		}
		return nil
	})
	if !errors.Is(err, context.Canceled) || first > 2*chunkBytes {
		t.Errorf("got the error %v, after names of %d bytes", err, first)
	}
}
