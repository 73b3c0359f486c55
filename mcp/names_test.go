package mcp_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"golang.org/x/text/unicode/norm"
	"pgregory.net/rapid"

	"github.com/hivellm/nexus/mcp/memory"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// languages has model-labelled names of different people that are easily confused. Each is followed by sentences about that person.
var languages = [][]string{
	{"Patel|Met Patel's dog", "Mr Patel|Called Mr. Patel", "Mrs Patel|Mrs Patel is pregnant", "Brien|Saw Brien", "O'Brien|Saw O'Brien"},
	{"Hùng|Đã gặp Hùng", "Hưng|Nợ Hưng tiền", "Hung|Gọi cho Hung", "Lê Văn Hùng|Ăn với Lê Văn Hùng"},
	{"林|林さんに会った", "小林|小林さんは上司", "林檎|林檎アレルギーがある", "マリ|マリと話した", "マリー|マリーと話した", "ゆき|ゆきがきた", "みゆき|みゆきがきた"},
	{"王伟|昨天见了王伟", "王伟明|王伟明是老板", "李明|欠李明钱", "明|明来了"},
	{"김민수|김민수에게 돈을 빌렸다", "김민|김민은 의사다", "민수|민수가 왔다"},
	{"Иван|Дал Ивану книгу", "Иванов|Звонил Иванову", "Иван Петров|Говорил с Иваном Петровым|Пришёл Иван Петров", "Оля|Писал Оле", "Павел|Видел Павла"},
	{"Müller|Das ist Müllers Hund|Traf Mueller", "Muller|Traf Muller", "Anna|Das ist Annas Rad", "Anna Schön|Das ist Anna Schöns Rad", "Anna-Lena|Traf Anna-Lena"},
	{"حسن|قلت لحسن", "محسن|جاء محسن", "حسني|جاء حسني"},
	{"דן|אמרתי לדן", "דנה|פגשתי את דנה", "ירדן|פגשתי את ירדן"},
	{"राम|राम से मिला", "रमा|रमा से मिला", "रामू|रामू आया"},
	{"สม|ไปหาสมมา", "สมชาย|ไปหาสมชายมา", "ส้ม|ไปหาส้มมา"},
	{"Sıla|Dün Sıla'ya yazdım", "Sila|Dün Sila geldi", "Gül|Dün Gül'ü gördüm", "Gülşen|Dün Gülşen geldi"},
	{"Νίκος|Το σπίτι του Νίκου", "Νίκη|Είδα τη Νίκη"},
	{"René|Vu René", "Renée|Vu Renée", "Rene|Vu Rene", "Jean|Vu Jean", "Jean-Luc|Vu Jean-Luc"},
}

type object = map[string]any

// freshScopes returns a function that starts an empty memory, and returns how to call its tools.
func (w *world) freshScopes() func(*rapid.T) func(string, object) called {
	count := 0
	return func(t *rapid.T) func(string, object) called {
		count++
		return func(tool string, arguments object) called {
			arguments["scope"] = fmt.Sprint("case ", count)
			c := w.call(w.keyA, tool, string(must(json.Marshal(arguments))))
			if c.failed || c.protocol != "" {
				t.Fatalf("%s %v: %s", tool, arguments, c.raw)
			}
			return c
		}
	}
}

func allFacts() object { return object{"history": true, "limit": 500, "max_characters": 50_000} }

// Forgetting asks about every fact of another entity that contains a name, erases just those that the caller chooses, and lists those that stay.
func TestForget_ErasesOnlyChosenMentions(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	start := w.freshScopes()
	seed.Check(t, func(r *rapid.T) {
		call, hasName := start(r), map[string]bool{}
		var targets []string
		var messages []object
		for _, language := range rapid.SliceOfNDistinct(rapid.SampledFrom(languages), 1, 4, func(l []string) string { return l[0] }).Draw(r, "languages") {
			people := rapid.SliceOfNDistinct(rapid.SampledFrom(language), 2, len(language), rapid.ID).Draw(r, "people")
			form := rapid.SampledFrom([]func(string) string{norm.NFC.String, norm.NFD.String, strings.ToUpper, strings.ToLower}).Draw(r, "form")
			for i, person := range people {
				fields := strings.Split(person, "|")
				messages = append(messages, object{"speaker": fields[0], "text": "#"})
				for _, sentence := range append(fields[1:], "x"+fields[0]+"x") {
					messages = append(messages, object{"speaker": "0", "text": form(sentence)})
					if i == 0 {
						hasName[form(sentence)] = strings.Contains(sentence, fields[0])
					}
				}
				if i == 0 {
					targets = append(targets, fields[0])
				}
			}
		}
		call("remember", object{"messages": messages})
		facts := func() []memory.Fact { return decoded[memory.Recalled](t, call("recall", allFacts())).Facts }
		lists := func(lines []string, f memory.Fact) bool { return strings.Contains(fmt.Sprint(lines), "["+f.ID+"]") }
		before := facts()
		asked := decoded[memory.Forgotten](t, call("forget", object{"entities": targets, "limit": 500, "preview": true}))
		chosen := []string{}
		for _, f := range before {
			if hasName[f.Text] && !lists(asked.Undecided, f) {
				r.Errorf("forgetting %v does not ask about %+v", targets, f)
			}
			if f.Entity == "0" && lists(asked.Undecided, f) && rapid.Bool().Draw(r, "chosen") {
				chosen = append(chosen, f.ID)
			}
		}
		arguments := object{"entities": targets, "limit": 500, "mention_ids": chosen, "preview": true}
		if len(chosen) == 0 {
			arguments["mentions"] = "none"
		}
		preview := decoded[memory.Forgotten](t, call("forget", arguments))
		delete(arguments, "preview")
		told := decoded[memory.Forgotten](t, call("forget", arguments))
		if preview.Preview = false; !reflect.DeepEqual(preview, told) || told.Counts.Entities != len(targets) {
			r.Errorf("forgetting %v: got %+v after the preview %+v", targets, told, preview)
		}
		after := facts()
		for _, f := range before {
			goes := slices.Contains(targets, f.Entity) || slices.Contains(chosen, f.ID)
			if kept := slices.ContainsFunc(after, func(o memory.Fact) bool { return o.ID == f.ID }); kept == goes || lists(told.Facts, f) != goes {
				r.Errorf("forgetting %v with %v: %+v is kept: %t", targets, chosen, f, kept)
			}
			if !goes && hasName[f.Text] && !lists(told.MayMention, f) {
				r.Errorf("forgetting %v does not list %+v", targets, f)
			}
		}
	})
}

// However a conversation is cut into calls, and with or without question marks and times, a question finds only its own reply.
func TestRecall_GivesAQuestionItsOwnReply(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	start := w.freshScopes()
	seed.Check(t, func(r *rapid.T) {
		call := start(r)
		topics := rapid.Permutation([]string{"penicillin", "Führerschein", "курите", "喫煙", "보험", "سيارة"}).Draw(r, "topics")
		mark, at := rapid.SampledFrom([]string{"?", "？", ""}).Draw(r, "mark"), rapid.SampledFrom([]any{nil, "2024-03-01"}).Draw(r, "time")
		replies := rapid.SliceOfN(rapid.SampledFrom([]string{"Yes", "No", "はい"}), len(topics), len(topics)).Draw(r, "replies")
		var messages []object
		for i, topic := range topics {
			messages = append(messages, object{"speaker": "bot", "text": topic + mark}, object{"speaker": "user", "text": replies[i]})
		}
		sent := 0
		for part := range slices.Chunk(messages, rapid.IntRange(1, len(messages)).Draw(r, "turns in a call")) {
			call("remember", object{"episode": "call", "messages": part, "said_at": at, "position": sent})
			sent += len(part)
		}
		for i, topic := range topics {
			facts := slices.DeleteFunc(decoded[memory.Recalled](t, call("recall", object{"query": topic})).Facts, func(f memory.Fact) bool { return f.Entity == "bot" })
			if len(facts) != 1 || facts[0].Text != replies[i] || facts[0].InReplyTo != "bot: "+topic+mark {
				r.Fatalf("%s: got %+v, want only %s", topic, facts, replies[i])
			}
		}
	})
}

func TestRemember_TurnsAtOnceDoNotMingle(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	const exchange = `{"episode":"e","said_at":"2024","messages":[{"id":"q%[1]d","speaker":"bot","text":"%[1]d?"},{"id":"a%[1]d","speaker":"user","text":"%[1]d"}]}`
	w.works(w.keyA, "remember", fmt.Sprintf(exchange, 8))
	var agents sync.WaitGroup
	for i := range 8 {
		agents.Go(func() { w.call(w.keyA, "remember", fmt.Sprintf(exchange, i)) })
	}
	agents.Wait()
	facts := decoded[memory.Recalled](t, w.works(w.keyA, "recall", `{"speaker":"user"}`)).Facts
	if len(facts) != 9 || slices.ContainsFunc(facts, func(f memory.Fact) bool { return f.InReplyTo != "bot: "+f.Text+"?" }) {
		t.Errorf("got %+v, want nine replies, each to its question", facts)
	}
}

func TestForget_FindsADividedNameInATextWithoutSpaces(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.works(w.keyA, "remember", `{"entities":[{"name":"Xiaoming"},{"name":"IBM"},{"name":"Bob","observations":["听说Xiao Ming病了","昨日I.B.M.に行った","Tea"]}]}`)
	w.works(w.keyA, "forget", `{"entities":["Xiaoming","IBM"],"mentions":"all"}`)
	if got := fmt.Sprint(firstCell(w.cypher(w.keyA, "MATCH (f:MemoryFact) RETURN collect(f.text)"))); got != "[Tea]" {
		t.Errorf("%s is left", got)
	}
}

func TestForget_RefusesATextOfSeveralEntitiesBesideTheIDOfOne(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.works(w.keyA, "remember", `{"entities":[{"name":"Ann","observations":["Allergic"]},{"name":"Bob","observations":["Allergic"]}]}`)
	id := firstCell(w.cypher(w.keyA, "MATCH (f:MemoryFact {about: 'Ann'}) RETURN 'f' + id(f)"))
	w.call(w.keyA, "forget", fmt.Sprintf(`{"facts":[%q,"Allergic"]}`, id))
	if got := fmt.Sprint(firstCell(w.cypher(w.keyA, "MATCH (f:MemoryFact) RETURN count(f)"))); got != "2" {
		t.Errorf("%s of 2 facts are left", got)
	}
}

func TestForget_LetsNoFutureRelationOfAnApplicationHoldNow(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.works(w.keyA, "remember", `{"relations":[{"from":"Ann","relationType":"works_at","to":"New","valid_from":"2090"}]}`)
	w.cypher(w.keyA, "MATCH ()-[r:works_at]->() SET r.seen = true")
	w.works(w.keyA, "forget", `{"facts":["Ann works_at New"]}`)
	if got := fmt.Sprint(firstCell(w.cypher(w.keyA, "MATCH ()-[r:works_at]->() RETURN r.valid_from.year"))); got != "2090" {
		t.Errorf("the relationship begins in %s", got)
	}
}

func TestForget_KeepsAFactWhoseSourceHasANameOfNoEntity(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.works(w.keyA, "remember", `{"episode":"chat with Jordan","entities":[{"name":"Bob","observations":["Allergic"]}]}`)
	id := firstCell(w.cypher(w.keyA, "MATCH (f:MemoryFact) RETURN 'f' + id(f)"))
	w.works(w.keyA, "forget", fmt.Sprintf(`{"entities":["Jordan"],"mention_ids":[%q]}`, id))
	if got := fmt.Sprint(firstCell(w.cypher(w.keyA, "MATCH (f:MemoryFact) RETURN collect([f.text, f.episode IS NULL])"))); got != "[[Allergic true]]" {
		t.Errorf("got %s, want the fact without its episode", got)
	}
}
