package simulation

import "testing"

func TestAvoid_RecognizesOnlyAFaultThatIsSought(t *testing.T) {
	fault, known := Fault{"example", `^data:`}, Known
	defer func() { Known = known }()
	Known = []Fault{fault}
	for _, sought := range []string{"", fault.Name} {
		w := &world{options: Options{Dir: t.TempDir(), Seek: []string{sought}}}
		w.report.Failure = "data: it differs"
		if avoided := w.avoid(fault); avoided != (sought == "") || Recognize(w.report) != sought {
			t.Errorf("seeking %q: avoided is %t, and the failure is taken for %q", sought, avoided, Recognize(w.report))
		}
	}
}
