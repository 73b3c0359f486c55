package fulltext

import (
	"math/rand/v2"
	"runtime"
	"strings"
	"sync"
	"testing"
)

const benchDocuments = 100_000

// corpus has documents of 20 to 100 words. How often a word occurs follows Zipf's law, as in real texts.
type corpus struct {
	words []string
	texts []string
	bytes int
}

var loadCorpus = sync.OnceValue(func() *corpus {
	source := rand.New(rand.NewPCG(1, 2))
	c := &corpus{words: make([]string, 200_000)}
	for i := range c.words {
		c.words[i] = inventWord(source, 2+i%4)
	}
	pick := rand.NewZipf(source, 1.07, 8, uint64(len(c.words)-1))
	for range benchDocuments {
		var text strings.Builder
		for range 20 + source.IntN(81) {
			text.WriteString(c.words[pick.Uint64()])
			text.WriteByte(' ')
		}
		c.texts = append(c.texts, text.String())
		c.bytes += text.Len()
	}
	return c
})

func inventWord(source *rand.Rand, syllables int) string {
	const consonants, vowels = "bcdfghjklmnprstvwz", "aeiou"
	var word strings.Builder
	for range syllables {
		word.WriteByte(consonants[source.IntN(len(consonants))])
		word.WriteByte(vowels[source.IntN(len(vowels))])
	}
	return word.String()
}

func buildIndex(c *corpus) Index {
	x := newIndex("", "text")
	b := x.Build(1, nil) // only a pause can fail
	for id, text := range c.texts {
		_ = b.Add(uint64(id)*3, []Text{{0, text}})
	}
	_ = b.Finish()
	return x
}

var loadIndex = sync.OnceValue(func() Index { return buildIndex(loadCorpus()) })

func BenchmarkBuild(b *testing.B) {
	c := loadCorpus()
	b.ReportAllocs()
	for b.Loop() {
		before := heap()
		x := buildIndex(c)
		taken := float64(heap() - before)
		b.ReportMetric(taken/float64(c.bytes), "memory/text")
		b.ReportMetric(float64(x.MemoryBytes())/taken, "estimate/memory")
	}
}

func heap() uint64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}

func BenchmarkSmallWrite(b *testing.B) {
	x := loadIndex()
	c := loadCorpus()
	b.ReportAllocs()
	token := uint64(1)
	for b.Loop() {
		token++
		x.Move(10_000_000+token, nil, []Text{{0, c.texts[token%benchDocuments]}}, token, nil)
	}
}

func BenchmarkSearch(b *testing.B) {
	c := loadCorpus()
	x := loadIndex()
	w := c.words
	for _, q := range []struct{ name, text string }{
		{"frequent", w[3]},
		{"rare", w[5000]},
		{"two", w[20] + " " + w[300]},
		{"five", strings.Join([]string{w[2], w[50], w[400], w[900], w[8000]}, " ")},
		{"long", c.texts[7]},
		{"and", w[10] + " AND " + w[40]},
		{"phrase", `"` + w[1] + " " + w[2] + `"`},
		{"prefix", w[700][:3] + "*"},
		{"fuzzy", w[700] + "~1"},
	} {
		b.Run(q.name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				parsed, err := x.ParseQuery(q.text, "")
				if err != nil {
					b.Fatal(err)
				}
				hits, err := x.Search(parsed, 10, nil)
				if err != nil || len(hits) == 0 {
					b.Fatal(len(hits), err)
				}
			}
		})
	}
}

// BenchmarkReplace overwrites texts, one or many with each token.
func BenchmarkReplace(b *testing.B) {
	for name, batch := range map[string]int{"alone": 1, "batch": 5000} {
		b.Run(name, func(b *testing.B) {
			x, c := loadIndex(), loadCorpus()
			for i := 0; b.Loop(); i++ {
				at, round := i*7919%benchDocuments, i/benchDocuments
				x.Move(uint64(at)*3, texts(c.texts[(at+round)%benchDocuments]), texts(c.texts[(at+round+1)%benchDocuments]), uint64(2+i/batch), nil)
			}
		})
	}
}

// BenchmarkLargeWrite fills an index with one token.
func BenchmarkLargeWrite(b *testing.B) {
	c := loadCorpus()
	for b.Loop() {
		x := newIndex("", "text")
		for id, text := range c.texts[:5000] {
			x.Move(uint64(id), nil, texts(text), 1, nil)
		}
	}
}
