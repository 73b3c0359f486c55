package membership

import (
	"errors"
	"testing"
)

// folder is a data directory. Assigning it makes a copy.
type folder struct{ stored []byte }

func (f *folder) Set(_, value []byte) error {
	f.stored = value
	return nil
}

func nobody(string) bool { return false }

func start(t *testing.T, f *folder, id string) *GenerationRegister {
	t.Helper()
	r, err := openGenerationRegister(f, f.stored, id, "")
	if err := errors.Join(err, r.Advance(nobody)); err != nil {
		t.Fatal(err)
	}
	return r
}

// greet lets a node that starts meet one that runs.
func greet(starting, running *GenerationRegister, acknowledged bool) (ofStarting, ofRunning error) {
	first, second := starting.Greeting(true, false), running.Greeting(false, acknowledged)
	return starting.Meet(first, running.nodeID, second), running.Meet(second, starting.nodeID, first)
}

func TestMeet_TellsAnOlderCopy(t *testing.T) {
	for name, c := range map[string]struct {
		putBack, witnessStarts, acknowledged bool
		ofNode, ofWitness                    error
	}{
		"its own folder":                        {},
		"its own folder, before the witness":    {witnessStarts: true, acknowledged: true},
		"a copy":                                {putBack: true, ofNode: ErrOlderCopy, ofWitness: ErrPeerOlder},
		"a copy, before the witness":            {putBack: true, witnessStarts: true, ofNode: ErrOlderCopy, ofWitness: ErrPeerOlder},
		"a copy with which the cluster went on": {putBack: true, witnessStarts: true, acknowledged: true, ofWitness: ErrLeftBehind},
	} {
		t.Run(name, func(t *testing.T) {
			var own, other folder
			node, witness := start(t, &own, "n"), start(t, &other, "w")
			copied := own // while the node runs
			if err := errors.Join(node.Advance(nobody), errors.Join(greet(witness, node, true))); err != nil {
				t.Fatal(err)
			}
			if c.putBack {
				own = copied
			}
			node = start(t, &own, "n")
			var ofNode, ofWitness error
			if c.witnessStarts {
				ofWitness, ofNode = greet(start(t, &other, "w"), node, c.acknowledged)
			} else {
				ofNode, ofWitness = greet(node, witness, true)
			}
			if !errors.Is(ofNode, c.ofNode) || !errors.Is(ofWitness, c.ofWitness) {
				t.Errorf("the node: %v; the witness: %v", ofNode, ofWitness)
			}
			if _, err := openGenerationRegister(&own, own.stored, "n", ""); !errors.Is(err, c.ofNode) {
				t.Errorf("the node's next start: %v", err)
			}
		})
	}
}
