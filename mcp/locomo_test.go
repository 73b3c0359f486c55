package mcp_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/mcp/memory"
)

// BenchmarkLoCoMo measures how much of the evidence for the questions of LoCoMo (Maharana et al., 2024) is in the answer of recall
// with its defaults. NEXUS_LOCOMO names the directory with one JSON file for each conversation. The ranking is not tuned on it.
func BenchmarkLoCoMo(b *testing.B) {
	files, _ := filepath.Glob(filepath.Join(os.Getenv("NEXUS_LOCOMO"), "[0-9]*.json"))
	if len(files) == 0 {
		b.Skip("NEXUS_LOCOMO does not name the conversations of LoCoMo")
	}
	for _, stored := range []string{"observations", "turns", "messages"} {
		b.Run(stored, func(b *testing.B) {
			w := newWorld(b)
			var found, bytes, questions float64
			for _, file := range files {
				_, key := w.tenant(filepath.Base(file))
				conversation := readJSON[map[string]json.RawMessage](b, must(os.ReadFile(file)))
				turnsOf := w.rememberLoCoMo(key, conversation, stored)
				for _, q := range readJSON[[]locomoQuestion](b, conversation["qa"]) {
					evidence := turnID.FindAllString(fmt.Sprint(q.Evidence), -1)
					if q.Category == 5 || len(evidence) == 0 { // such a question has no answer
						continue
					}
					answer, covered := w.works(key, "recall", `{"query":`+quoted(q.Question)+`}`), map[string]bool{}
					for _, f := range decoded[memory.Recalled](b, answer).Facts {
						for _, id := range turnsOf[f.Entity+f.Text] {
							covered[id] = true
						}
					}
					for _, id := range evidence {
						if covered[id] {
							found += 1 / float64(len(evidence))
						}
					}
					bytes, questions = bytes+float64(len(answer.text)), questions+1
				}
			}
			b.ReportMetric(100*found/questions, "%evidence")
			b.ReportMetric(bytes/questions, "bytes/answer")
			b.ReportMetric(questions, "questions")
		})
	}
}

type locomoQuestion struct {
	Question string
	Evidence []string
	Category int
}

var turnID = regexp.MustCompile(`D\d+:\d+`)

func readJSON[T any](t testing.TB, text []byte) (v T) {
	t.Helper()
	if err := json.Unmarshal(text, &v); err != nil {
		t.Fatal(err)
	}
	return v
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// rememberLoCoMo stores each session as an episode: its turns as messages or as observations, or the observations that the data
// set's authors drew from them. It returns the ids of the turns behind each speaker and text.
func (w *world) rememberLoCoMo(key string, conversation map[string]json.RawMessage, stored string) map[string][]string {
	turnsOf := map[string][]string{}
	for n := 1; conversation[fmt.Sprint("session_", n)] != nil; n++ {
		session := fmt.Sprint("session_", n)
		lists := map[string][]any{}
		add := func(speaker, text string, ids any) {
			text = strings.TrimSpace(text)
			if stored == "messages" {
				lists["messages"] = append(lists["messages"], map[string]any{"speaker": speaker, "text": text})
			} else {
				lists["entities"] = append(lists["entities"], map[string]any{"name": speaker, "observations": []string{text}})
			}
			turnsOf[speaker+text] = append(turnsOf[speaker+text], turnID.FindAllString(fmt.Sprint(ids), -1)...)
		}
		if stored != "observations" {
			for _, turn := range readJSON[[]map[string]any](w.t, conversation[session]) {
				add(turn["speaker"].(string), turn["text"].(string), turn["dia_id"])
			}
		} else {
			observations := readJSON[map[string][][]any](w.t, conversation[session+"_observation"])
			for _, role := range []string{"speaker_a", "speaker_b"} {
				speaker := readJSON[string](w.t, conversation[role])
				for _, o := range observations[speaker] {
					add(speaker, o[0].(string), o[1:])
				}
			}
		}
		said := must(time.Parse("3:04 pm on 2 January, 2006", readJSON[string](w.t, conversation[session+"_date_time"])))
		w.works(key, "remember", string(must(json.Marshal(map[string]any{"entities": lists["entities"], "messages": lists["messages"], "episode": session, "said_at": said}))))
	}
	return turnsOf
}
