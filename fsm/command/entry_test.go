package command

import (
	"encoding/hex"
	"errors"
	"testing"

	"github.com/hivellm/nexus/fsm/fields"
)

func TestPackTimed_Golden(t *testing.T) {
	want := Reading{MonotonicMs: 7, ClockMs: 0x01a3185c5000}
	entry := PackTimed(want, [][]byte{{0xaa}, {0xbb, 0xcc}})
	if got := hex.EncodeToString(entry); got != "02"+"000000000007"+"01a3185c5000"+"01aa"+"02bbcc" {
		t.Errorf("the entry is %s", got)
	}
	commands, err := Unpack(entry)
	if got, ok := ReadingOf(entry); !ok || got != want || err != nil || len(commands) != 2 || commands[1][1] != 0xcc {
		t.Errorf("it is read as %+v and %x: %v", got, commands, err)
	}
	if _, err := Unpack(entry[:timedHeadBytes-1]); !errors.Is(err, fields.ErrMalformed) {
		t.Errorf("a torn reading: %v", err)
	}
	if got, _ := ReadingOf(PackTimed(Reading{ClockMs: -1}, nil)); got.ClockMs != 0 {
		t.Errorf("a clock before 1970 is read as %d", got.ClockMs)
	}
}
