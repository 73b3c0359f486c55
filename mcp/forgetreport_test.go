package mcp_test

import (
	"regexp"
	"strings"
	"testing"
)

func TestForget_KeepsAChosenFactThatItHasListedAsStaying(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.works(w.keyA, "remember", `{"entities":[{"name":"Annette Kim"},{"name":"Globex","observations":["Pays its annual fee in May"]}],"episode":"call with Annette Kim"}`)
	asked := w.call(w.keyA, "forget", `{"entities":["Annette Kim","Ann"]}`)
	id := regexp.MustCompile(`\[(f\d+)\].*would stay`).FindStringSubmatch(asked.text)
	if id == nil {
		t.Fatal(asked.text)
	}
	w.works(w.keyA, "forget", `{"entities":["Annette Kim","Ann"],"mention_ids":["`+id[1]+`"]}`)
	if left := firstCell(w.cypher(w.keyA, "MATCH (f:MemoryFact) WHERE f.episode IS NULL RETURN max(f.text)")); left != "Pays its annual fee in May" {
		t.Errorf("got %v", left)
	}
}

func TestForget_ListsARelationWhoseOtherStatementsJoinAnother(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for _, rest := range []string{`,"properties":{"role":"developer"}}],"episode":"jan","said_at":"2024-01"}`, `,"properties":{"role":"CTO"}}],"episode":"feb","said_at":"2024-02"}`, `}],"episode":"mar","said_at":"2024-03"}`} {
		w.works(w.keyA, "remember", `{"relations":[{"from":"Ann","relationType":"works_at","to":"Acme"`+rest)
	}
	if got := w.works(w.keyA, "forget", `{"episode":"feb","preview":true}`); !strings.Contains(got.text, "CTO") || !strings.Contains(got.text, `"relations":1`) {
		t.Error(got.text)
	}
}

func TestForget_TakesAnEmptyPreviewForNeitherAnswer(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.works(w.keyA, "remember", `{"entities":[{"name":"Ann"}]}`)
	if got := w.call(w.keyA, "forget", `{"entities":["Ann"],"preview":""}`); !got.failed {
		t.Error(got.text)
	}
}

func TestRemember_RefusesAnAliasThatTheCallMakesAmbiguous(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.works(w.keyA, "remember", `{"entities":[{"name":"Al Smith","aliases":["Al"]}]}`)
	const use, claim = `{"name":"Al","properties":{"city":"Rome"}}`, `{"name":"Al Jones","aliases":["Al"]}`
	for _, entities := range []string{use + "," + claim, claim + "," + use} {
		if got := w.call(w.keyA, "remember", `{"entities":[`+entities+`]}`); !got.failed || !strings.Contains(got.text, "Al Smith") {
			t.Error(got.text)
		}
	}
}

func TestForget_KeepsAnEntityThatAnotherEpisodeHasDescribed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.works(w.keyA, "remember", `{"entities":[{"name":"Bea","entityType":"person"}],"relations":[{"from":"Bea","relationType":"knows","to":"Cid"}],"episode":"onboarding"}`)
	w.works(w.keyA, "remember", `{"entities":[{"name":"Bea","observations":["likes soup"]}],"episode":"lunch"}`)
	w.works(w.keyA, "forget", `{"entities":["Cid"]}`)
	for _, step := range [][2]string{{"lunch", `"entities":0`}, {"onboarding", `"entities":1`}} {
		if got := w.works(w.keyA, "forget", `{"episode":"`+step[0]+`"}`); !strings.Contains(got.text, step[1]) {
			t.Errorf("%s: %s", step[0], got.text)
		}
	}
}
