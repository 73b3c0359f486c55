package transfer_test

import (
	"context"
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/transfer"
	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/api/transfer/step"
)

// recorder is a Target that keeps the steps.
type recorder struct{ steps []step.Step }

func (r *recorder) Write(_ context.Context, s step.Step) (step.Receipt, error) {
	r.steps = append(r.steps, s)
	return step.Receipt{FreeNode: 1000 * uint64(s.Number)}, nil
}

func (*recorder) Query(context.Context, string) ([]byte, error) { return nil, io.ErrUnexpectedEOF }

// An import is resumed by sending the same steps again, so those that Check has kept must be those that reading would give.
func TestWrite_SendsTheSameStepsWithoutReadingAgain(t *testing.T) {
	nodes, relationships := "id:ID,name,:LABEL\n", ":START_ID,:END_ID,:TYPE,since:int\n"
	for i := range 25 {
		nodes += fmt.Sprintf("n%d,Name %d,Person\n", i, i)
		relationships += fmt.Sprintf("n%d,n%d,KNOWS,%d\n", i, i*7%25, 2000+i)
	}
	run := func(relationships string, keepBytes int) (steps []step.Step, report transfer.Report, opened int) {
		file := func(name, text string) source.File {
			return source.File{Name: name, Open: func() (io.ReadCloser, error) { opened++; return io.NopCloser(strings.NewReader(text)), nil }}
		}
		plan, err := source.NewPlan([]source.File{file("nodes.csv", nodes), file("knows.csv", relationships)}, source.Given{})
		if err != nil {
			t.Fatal(err)
		}
		var target recorder
		im, err := transfer.New(t.Context(), plan, transfer.Config{Target: &target, StepSize: 10, Skip: true, KeepBytes: keepBytes})
		if err == nil {
			_, err = im.Check(t.Context(), false)
		}
		if opened = 0; err == nil {
			report, err = im.Write(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
		return target.steps, report, opened
	}
	for _, c := range []struct {
		text              string
		keepBytes, opened int
	}{{relationships, 1 << 20, 0}, {relationships, 2000, 2}, {relationships + "n1,n2,KNOWS,soon\n", 1 << 20, 2}} {
		want, wantReport, _ := run(c.text, 0)
		got, report, opened := run(c.text, c.keepBytes)
		if len(want) != 5 || !reflect.DeepEqual(got, want) || !reflect.DeepEqual(report, wantReport) {
			t.Errorf("with kept steps: %v\n%+v\nwithout: %v\n%+v", got, report, want, wantReport)
		}
		if opened != c.opened {
			t.Errorf("with %d bad lines and %d bytes, Write opened %d files, want %d", report.BadLines, c.keepBytes, opened, c.opened)
		}
	}
}
