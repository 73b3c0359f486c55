package membership

import (
	"io"
	"testing"
)

func TestFirstConfiguration_NeedsEveryPeerEmptyAndDistinct(t *testing.T) {
	empty := func(id string) probed {
		return probed{address: id, answer: probeAnswer{Node: id, Peer: id, Empty: true}}
	}
	if servers, lowest, err := firstConfiguration([]probed{empty("b"), empty("a"), empty("c")}); err != nil || len(servers) != 3 || lowest != "a" {
		t.Errorf("three empty peers: got %v, lowest %q, error %v", servers, lowest, err)
	}
	for name, second := range map[string]probed{
		"unreachable": {err: io.EOF}, "with data": {answer: probeAnswer{Node: "b"}}, "listed twice": empty("a"),
	} {
		if _, _, err := firstConfiguration([]probed{empty("a"), second}); err == nil {
			t.Errorf("a peer that is %s does not prevent the bootstrap", name)
		}
	}
}
