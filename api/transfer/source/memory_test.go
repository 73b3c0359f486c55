package source

import (
	"errors"
	"fmt"
	"io"
	"net/url"
	"runtime"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/transfer/record"
)

// heapWatcher is a Sink and a file that compare the live heap with what was reserved.
type heapWatcher struct {
	text           *strings.Reader
	base, reserved int64
	most           int64 // to reserve
	excess         string
	checked        int64
}

var errNoMemory = errors.New("no more memory")

func liveHeap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

func (w *heapWatcher) check() error {
	if held := liveHeap() - w.base; held > w.reserved+2<<20 && w.excess == "" {
		w.excess = fmt.Sprintf("holds %d MiB and has reserved %d", held>>20, w.reserved>>20)
	}
	return nil
}

func (w *heapWatcher) Read(into []byte) (int, error) {
	n, err := w.text.Read(into)
	if w.checked += int64(n); w.checked > 256<<10 {
		w.checked = 0
		_ = w.check()
	}
	return n, err
}

func (w *heapWatcher) Record(r *record.Record) error {
	defer runtime.KeepAlive(r)
	if r.Line > 3 {
		return nil
	}
	return w.check()
}

func (w *heapWatcher) Fault(*record.Fault) error { return w.check() }

func (w *heapWatcher) read(text, options string) error {
	given, _ := url.ParseQuery(options)
	w.base = liveHeap()
	open := func() (io.ReadCloser, error) { w.text = strings.NewReader(text); return io.NopCloser(w), nil }
	plan, err := NewPlanWithin([]File{{Name: "items", Open: open}}, Given(given), func(bytes int64) error {
		if w.reserved+bytes > w.most {
			return errNoMemory
		}
		w.reserved += bytes
		return nil
	})
	for i := 0; err == nil && i < len(plan.Parts); i++ {
		err = plan.Parts[i].Read(w)
	}
	return err
}

func TestPlan_ReservesTheMemoryOfARecordBeforeItIsParsed(t *testing.T) {
	many := func(unit string) string { return strings.Repeat(unit, (600<<10)/len(unit)) }
	for name, c := range map[string]struct{ text, options string }{
		"XML attributes":  {text: `<graphml><node id="1"><data ` + many(`a="" `) + `>` + many("x") + `</data></node></graphml>`},
		"XML namespaces":  {text: `<graphml><node id="1" ` + many(`xmlns:a="" `) + `>` + many("x") + `</node></graphml>`},
		"XML children":    {text: `<graphml><node id="1">` + many(`<data/>`) + `</node></graphml>`},
		"XML list":        {text: `<graphml><key id="k" attr.list="long"/><node id="1"><data key="k">[` + many(`1,`) + `1]</data></node></graphml>`},
		"JSON list":       {text: `{"type":"node","id":"1","properties":{"p":[` + many(`1,`) + `1]}}`},
		"CSV list":        {text: ":ID,p:long[]\n1," + many("1;") + "1\n"},
		"CSV, own commas": {text: ":ID,p:long[]\n1," + many("1 ") + "1\n", options: "array-delimiter=+"},
		"Cypher":          {text: "CREATE ({p: [" + many("1,") + "1]});"},
	} {
		roomy := &heapWatcher{most: 1 << 30}
		if err := roomy.read(c.text, c.options); err != nil || roomy.excess != "" {
			t.Errorf("%s: %s (%v)", name, roomy.excess, err)
		}
		if err := (&heapWatcher{most: 8 << 20}).read(c.text, c.options); !errors.Is(err, errNoMemory) {
			t.Errorf("%s: without room got %v, want the error of the reservation", name, err)
		}
	}
}

// The estimates of all records of each file add up to more than the limit.
func TestPlan_ReservesNoMoreForALongerFile(t *testing.T) {
	const records = 25_000
	for name, text := range map[string]string{
		"GraphML":             "<graphml>\n\n\n" + strings.Repeat(`<node id="1"><data key="a">b</data></node>`, records) + `</graphml>`,
		"JSON Lines":          strings.Repeat(`{"type":"node","id":"1"}`+"\n", records),
		"relationships first": strings.Repeat(`{"type":"relationship","label":"R","start":{"id":"1"},"end":{"id":"1"}}`+"\n", records),
		"CSV":                 "id,size\n" + strings.Repeat(`1,"5"`+"\n", 8*records),
		"Cypher":              strings.Repeat("CREATE (:A {a: 1});\n", records),
	} {
		if err := (&heapWatcher{most: 12 << 20}).read(text, ""); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestGraphML_RefusesDeepNesting(t *testing.T) {
	for _, text := range []string{`<graphml><node id="1">` + strings.Repeat("<a>", 1<<20), `<graphml>` + strings.Repeat("<graph>", 1<<20), `<graphml><key>` + strings.Repeat("<a>", 1<<20)} {
		if got := list(text, ""); !strings.Contains(got, "line 1: elements are nested deeper than 100") {
			t.Errorf("%.30s: got %.200s", text, got)
		}
	}
}
