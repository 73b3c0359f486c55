package digest

import (
	"slices"
	"testing"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

func TestSuspects_AreWhatDiffersOrIsImpaired(t *testing.T) {
	at := func(n uint64) fsm.Place { return fsm.Place{Tenant: tenancy.IDFromNumber(n)} }
	var own []fsm.Vote
	for n := range uint64(7) {
		own = append(own, fsm.Vote{Place: at(n + 1), Whole: true})
	}
	same := ballot{Same: true}
	if got := suspectsOf(own, []ballot{same, same, {Votes: votesOnWire(own)}}); len(got) != 0 {
		t.Errorf("equal nodes have the suspects %v", got)
	}
	theirs := slices.Clone(own)
	theirs[0].Stamp.Sequence++
	theirs[1].Digest[0]++
	theirs[2].Whole = false
	theirs = slices.Delete(theirs, 3, 4)
	own[5].Whole, theirs[4].Whole = false, false
	impaired := ballot{Same: true, more: screened{Impaired: placesOnWire([]fsm.Place{at(99), at(1)})}}
	want := []fsm.Place{at(1), at(2), at(3), at(4), at(6), at(99)}
	if got := suspectsOf(own, []ballot{impaired, {Votes: votesOnWire(theirs)}}); !slices.Equal(got, want) {
		t.Errorf("the suspects are %v, want %v", got, want)
	}
}

func TestScreening_ThePreviousReleaseReadsItsMessages(t *testing.T) {
	var oldQuestion struct {
		Index uint64
		Sum   []byte
	}
	var oldBallot struct {
		Same, Known bool
		Votes       []voteOnWire
	}
	var newQuestion question
	var newBallot ballot
	for _, c := range []struct{ from, to any }{
		{&question{Index: 7, more: screening{Screen: true}}, &oldQuestion}, {&oldQuestion, &newQuestion},
		{&ballot{Known: true, more: screened{Screened: true}}, &oldBallot}, {&oldBallot, &newBallot},
	} {
		encoded, err := peer.Marshal(c.from)
		if err == nil {
			err = peer.Unmarshal(encoded, c.to)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if newQuestion.Index != 7 || newQuestion.more.Screen || !newBallot.Known || newBallot.more.Screened {
		t.Errorf("got %+v and %+v, want them without their extensions", newQuestion, newBallot)
	}
}
