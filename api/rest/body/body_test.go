package body

import (
	"bytes"
	"errors"
	"net/http"
	"net/http/httptest"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/value"
)

func TestParseCypher_Accepts(t *testing.T) {
	c, err := ParseCypher([]byte(`{"query":"RETURN $a","params":{"a":[1,2.0,"x",null,{"b":true}]},"database":"d",
		"consistency":"bookmark","bookmark":"nxb_1","max_staleness_ms":5,"timeout_ms":7}`), nil)
	if err != nil {
		t.Fatal(err)
	}
	if c.Query != "RETURN $a" || c.Database != "d" || c.Consistency != "bookmark" || c.Bookmark != "nxb_1" ||
		c.MaxStalenessMs != 5 || c.TimeoutMs != 7 {
		t.Errorf("parsed as %+v, want the values of the body", c)
	}
	a, ok := c.Parameters.Lookup("a")
	if !ok || len(a.List()) != 5 || a.List()[0].Kind() != value.KindInt || a.List()[1].Kind() != value.KindFloat {
		t.Errorf("parameter a is %v, want [1, 2.0, \"x\", null, {b: true}]", a)
	}
}

func TestParseCypher_NullMeansAbsent(t *testing.T) {
	c, err := ParseCypher([]byte(`{"query":"RETURN 1","parameters":null,"database":null,"timeout_ms":null}`), nil)
	if err != nil || c.Parameters != nil || c.TimeoutMs != 0 {
		t.Errorf("parsed as %+v, %v, want zero values for null", c, err)
	}
}

func TestObject_IntegersMayHaveAPoint(t *testing.T) {
	c, err := ParseCypher([]byte(`{"query":"RETURN $a","params":{"a":5.0},"timeout_ms":5.0,"max_staleness_ms":1e3}`), nil)
	if err != nil || c.TimeoutMs != 5 || c.MaxStalenessMs != 1000 {
		t.Fatalf("parsed as %+v, %v, want timeout_ms 5 and max_staleness_ms 1000", c, err)
	}
	if a, _ := c.Parameters.Lookup("a"); a.Kind() != value.KindFloat {
		t.Errorf("the parameter 5.0 became %s, want a float", a.Kind())
	}
	o, _ := Parse([]byte(`{"most":7.0}`), nil)
	if n, null, present := o.Number("most"); n != 7 || null || !present || o.End() != nil {
		t.Errorf("7.0 was read as %d, %v, want 7", n, o.End())
	}
}

func TestParseCypher_Refuses(t *testing.T) {
	deep := strings.Repeat("[", 300) + strings.Repeat("]", 300)
	for name, c := range map[string]struct{ body, want string }{
		"empty":            {``, "must be a JSON object, but it is empty"},
		"no object":        {`[1]`, "must be a JSON object, not a list"},
		"broken":           {`{"query":`, "not valid JSON"},
		"trailing":         {`{"query":"RETURN 1"} x`, "something after"},
		"unknown field":    {`{"query":"RETURN 1","Query":"x"}`, `unknown field "Query"`},
		"twice":            {`{"query":"RETURN 1","query":"x"}`, "duplicate"},
		"query number":     {`{"query":1}`, `"query" must be a string, not a number`},
		"no query":         {`{}`, `"query" is required`},
		"params list":      {`{"query":"RETURN 1","params":[]}`, `"params" must be an object, not a list`},
		"both":             {`{"query":"RETURN 1","params":{},"parameters":{}}`, "alias"},
		"timeout float":    {`{"query":"RETURN 1","timeout_ms":1.5}`, "must be an integer"},
		"timeout negative": {`{"query":"RETURN 1","timeout_ms":-1}`, "from 1 to"},
		"integer":          {`{"query":"RETURN 1","params":{"a":9223372036854775808}}`, "64 bits"},
		"utf-8":            {"{\"query\":\"RETURN '\xff'\"}", "UTF-8"},
		"utf-8 key":        {"{\"query\":\"RETURN 1\",\"params\":{\"\xc3\":1}}", "UTF-8"},
		"surrogate":        {`{"query":"RETURN 1","params":{"a":"\ud800"}}`, "surrogate"},
		"nesting":          {`{"query":"RETURN 1","params":{"a":` + deep + `}}`, "nested deeper"},
		"long query":       {`{"query":"` + strings.Repeat("x", MaxQueryBytes+1) + `"}`, "larger than 2097152 bytes"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := ParseCypher([]byte(c.body), nil)
			if err == nil || detail(err) == "" || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want a fault that contains %q", err, c.want)
			}
		})
	}
}

func TestObject_Fields(t *testing.T) {
	o, err := Parse([]byte(`{"name":"a","limits":{"max_nodes":null,"burst":3},"list":["x"],"gone":null}`), nil)
	if err != nil {
		t.Fatal(err)
	}
	o.Nested("limits", func(l *Object) {
		if _, null, present := l.Number("max_nodes"); !null || !present {
			t.Error("an explicit null was not recognized")
		}
		if n, null, present := l.Number("burst"); n != 3 || null || !present {
			t.Errorf("burst is %d, null %v, present %v, want 3", n, null, present)
		}
		if _, _, present := l.Number("absent"); present {
			t.Error("an absent number counts as present")
		}
	})
	if o.RequiredText("name") != "a" || len(*o.Texts("list")) != 1 || o.OptionalText("gone") != nil {
		t.Errorf("name is %q, list %v, gone %v, want \"a\", one element and nil", o.RequiredText("name"), o.Texts("list"), o.OptionalText("gone"))
	}
	if err := o.End(); err != nil {
		t.Errorf("End returns %v after all fields were read", err)
	}
	o, _ = Parse([]byte(`{"limits":{"nodes":1}}`), nil)
	o.Nested("limits", func(*Object) {})
	if err := o.End(); err == nil || !strings.Contains(err.Error(), `"limits.nodes"`) {
		t.Errorf("End returns %v, want a fault that names \"limits.nodes\"", err)
	}
}

func TestRead_Bounds(t *testing.T) {
	var tooLarge *TooLargeError
	if _, _, err := Read(httptest.NewRequest("POST", "/", strings.NewReader("123456")), 5, &budget{}); !errors.As(err, &tooLarge) {
		t.Errorf("a Content-Length above the limit: got %v, want a TooLargeError", err)
	}
	chunked := httptest.NewRequest("POST", "/", bytes.NewReader(make([]byte, 100_000)))
	chunked.ContentLength = -1
	if _, _, err := Read(chunked, 99_999, &budget{}); !errors.As(err, &tooLarge) {
		t.Errorf("a chunked body above the limit: got %v, want a TooLargeError", err)
	}
	data, release, err := Read(httptest.NewRequest("POST", "/", strings.NewReader("12345")), 5, &budget{})
	if err != nil || string(data) != "12345" {
		t.Fatalf("read %q, %v, want \"12345\"", data, err)
	}
	release()
	packed := httptest.NewRequest("POST", "/", strings.NewReader("x"))
	packed.Header.Set("Content-Encoding", "gzip")
	if _, _, err := Read(packed, 5, &budget{}); !errors.Is(err, ErrEncoding) {
		t.Errorf("a compressed body: got %v, want ErrEncoding", err)
	}
}

// FuzzBody looks for a body that panics, or that is accepted with invalid values.
func FuzzBody(f *testing.F) {
	f.Add([]byte(`{"query":"RETURN $a","params":{"a":[1,2.0,"x",null,{"b":true}]}}`))
	f.Add([]byte(`{"query":"RETURN 1","timeout_ms":1e3,"database":"\u0041\ud83d\ude00"}`))
	f.Add([]byte(`[[[[`))
	f.Fuzz(func(t *testing.T, data []byte) {
		c, err := ParseCypher(data, nil)
		if err != nil {
			if detail(err) == "" || len(err.Error()) > 1024 {
				t.Fatalf("want a fault with a short text, got %v", err)
			}
			return
		}
		if c.Query == "" || len(c.Query) > MaxQueryBytes || c.TimeoutMs < 0 || c.MaxStalenessMs < 0 {
			t.Fatalf("accepted invalid values: %+v", c)
		}
	})
}

func BenchmarkParseCypher(b *testing.B) {
	data := []byte(`{"query":"MATCH (p:Person {id: $id}) RETURN p.name, p.age","parameters":{"id":4711},"consistency":"local"}`)
	b.ReportAllocs()
	for b.Loop() {
		if _, err := ParseCypher(data, nil); err != nil {
			b.Fatal(err)
		}
	}
}

// budget grants memory up to its limit (0: unlimited) and never delays a body.
type budget struct {
	limit, granted int64
	arrived        int
}

var errNoMemory = errors.New("no memory")

func (b *budget) Grow(bytes int64) error {
	if b.limit > 0 && b.granted+bytes > b.limit {
		return errNoMemory
	}
	b.granted += bytes
	return nil
}

func (*budget) Enlarge(buffer []byte, more int) ([]byte, error) {
	return slices.Grow(buffer, more), nil
}

func (*budget) ArrivedInChunks(int) error { return nil }

func (b *budget) Arrived(bytes int) error {
	b.arrived += bytes
	return nil
}

// A body of unknown length must not be buffered beyond the memory that was granted.
func TestRead_ReservesMemoryFirst(t *testing.T) {
	stream := func() *http.Request {
		r := httptest.NewRequest("POST", "/", bytes.NewReader(make([]byte, 10<<20)))
		r.ContentLength = -1
		return r
	}
	little, much := &budget{limit: 1 << 20}, &budget{}
	if _, _, err := Read(stream(), 16<<20, little); !errors.Is(err, errNoMemory) || little.granted == 0 {
		t.Errorf("%d bytes were granted, then %v, want some bytes, then errNoMemory", little.granted, err)
	}
	if _, release, err := Read(stream(), 16<<20, much); err != nil || much.arrived < 9<<20 {
		t.Errorf("%d bytes of 10 MiB were reported, %v", much.arrived, err)
	} else {
		release()
	}
}

// Many small values take many times the length of their text.
func TestEstimateMemory_IsNeverTooLow(t *testing.T) {
	for name, item := range map[string]string{"maps": "{},", "lists": "[],", "numbers": "1,", "texts": `"a",`, "pairs": `{"a":1},`, "deep": `{"a":[{"b":"c"}]},`} {
		data := []byte(`{"query":"RETURN 1","params":{"p":[` + strings.Repeat(item, 200_000) + `0]}}`)
		var before, after runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&before)
		parsed, err := ParseCypher(data, nil)
		runtime.GC()
		runtime.ReadMemStats(&after)
		if err != nil {
			t.Fatal(err)
		}
		used := int64(after.HeapAlloc) - int64(before.HeapAlloc)
		estimate, err := EstimateMemory(data, func() error { return nil })
		if err != nil {
			t.Fatal(err)
		}
		if used+used/4 > estimate || estimate > 80*int64(len(data)) {
			t.Errorf("%s: a body of %d bytes uses %d, estimated as %d, want 1.25 times the use to 80 times the length", name, len(data), used, estimate)
		}
		runtime.KeepAlive(parsed)
	}
}

func TestEstimateMemory_DiscountsOnlyPackedLists(t *testing.T) {
	for _, items := range []int{minPacked - 1, minPacked, maxPacked, maxPacked + 1} {
		for _, last := range []string{"0.5", "1", "null", "[0.5]", "{}"} {
			data := []byte("[" + strings.Repeat("0.25, ", items-1) + last + "]")
			list, err := value.FromJSON(data)
			if got := packedFloats(data); err != nil || got != int64(list.Packed().Len()) {
				t.Errorf("%d items up to %s: %d are discounted and %d packed, %v", items, last, got, list.Packed().Len(), err)
			}
		}
	}
}

// Separators within strings must not count, whatever quotes are escaped.
func TestEstimateMemory_IgnoresStrings(t *testing.T) {
	interrupts := 0
	interrupt := func() error { interrupts++; return nil }
	fill := strings.Repeat(" ", smallBody)
	for _, texts := range []string{`"[[[{{{,,,:::"`, `"\"[[[{{{,,,:::\"`, `"\"`, `"` + strings.Repeat("[", 3<<20) + `"`} {
		data := []byte(fill + texts)
		if estimate, err := EstimateMemory(data, interrupt); err != nil || estimate != int64(len(data))+valueBytes+stringBytes {
			t.Errorf("%.40s: %d bytes above its length, %v, want %d", texts, estimate-int64(len(data)), err, valueBytes+stringBytes)
		}
	}
	if interrupts == 0 {
		t.Error("interrupt was never called")
	}
	ended := errors.New("ended")
	if _, err := EstimateMemory(bytes.Repeat([]byte(`"",`), 1<<20), func() error { return ended }); !errors.Is(err, ended) {
		t.Errorf("got %v, want the error of interrupt", err)
	}
}
