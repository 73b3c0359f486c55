package backup

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hivellm/nexus/fsm"
)

// writeArchive writes files that are described as "NODE FIRST TERMS", with a digit for each entry. An x is an entry of term 1
// with other data.
func writeArchive(t *testing.T, files []string) Archive {
	archive := Archive{dir: t.TempDir()}
	for _, file := range files {
		var node, terms string
		var first uint64
		must(fmt.Sscan(file, &node, &first, &terms))
		var pairs []byte
		for i, term := range []byte(strings.ReplaceAll(terms, "x", "1")) {
			pairs = appendEntry(pairs, &fsm.Entry{Index: first + uint64(i), Term: uint64(term - '0'), Data: []byte{terms[i]}})
		}
		must(0, os.WriteFile(archive.pathOf(first, node), appendFrame([]byte(archiveMagic), frameEntries, compressor().EncodeAll(pairs, nil)), 0o600))
	}
	return archive
}

func TestArchive_TwoVersionsOfAnEntryAreResolvedOrRefused(t *testing.T) {
	for name, c := range map[string]struct {
		files       []string
		want, ended string
	}{
		"the former leader's file comes first": {[]string{"a 1 111122", "b 1 112222"}, "112222", ""},
		"it comes last":                        {[]string{"a 1 112222", "b 1 111122"}, "112222", ""},
		"it goes on in another file":           {[]string{"a 1 1111", "a 7 2", "b 2 12222"}, "1122222", ""},
		"the older term was committed":         {[]string{"a 1 1442", "b 1 1222"}, "1222", ""},
		"the terms prove nothing":              {[]string{"a 1 1334", "b 1 1224"}, "1", "conflict"},
		"the former leader archived no more":   {[]string{"a 1 111", "b 1 1122"}, "11", "conflict"},
		"one term with different data":         {[]string{"a 1 1x11", "b 1 1111"}, "1", "conflict"},
		"only the wrong version goes on":       {[]string{"a 1 111112", "b 1 112"}, "112", "gap"},
		"the same with a higher term":          {[]string{"a 1 1442", "b 1 12"}, "12", "gap"},
		"a term falls":                         {[]string{"a 1 12", "b 3 11"}, "12", "gap"},
	} {
		got, ended := "", ""
		err := writeArchive(t, c.files).Entries(0, func(entry *fsm.Entry) error {
			got += string(entry.Data)
			return nil
		})
		switch {
		case errors.As(err, new(*ConflictError)) && strings.Contains(err.Error(), "-a.nxl") && strings.Contains(err.Error(), "-b.nxl"):
			ended = "conflict"
		case errors.As(err, new(*GapError)):
			ended = "gap"
		case err != nil:
			ended = "error"
		}
		if got != c.want || ended != c.ended {
			t.Errorf("%s: got the terms %s, then %v; want %s, then %q", name, got, err, c.want, c.ended)
		}
	}
}
