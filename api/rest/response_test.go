package rest

import (
	"errors"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/txn/running"
)

func TestAnswerRead_ChargesTheResponseWhileItIsEncoded(t *testing.T) {
	table := running.NewTable(running.Config{MemoryBytes: 4 << 20})
	answer := func(names []string) (string, error) {
		out, load := httptest.NewRecorder(), table.Load(t.Context(), running.Owner{})
		defer load.Release()
		err := (&call{response: echo.NewResponse(out, nil), load: load}).answerRead(names)
		return out.Body.String(), err
	}
	small := []string{"<a>", "\x01\xff"}
	want, _ := encodeJSON(small)
	if got, err := answer(small); err != nil || got != string(want) {
		t.Errorf("got %q and the error %v, want %q", got, err, want)
	}
	// Encoded whole, this would take 100 GB.
	if got, err := answer(slices.Repeat([]string{strings.Repeat("\x01", 16<<10)}, 1<<20)); !errors.Is(err, running.ErrMemory) || got != "" {
		t.Errorf("got %d bytes and the error %v, want it refused", len(got), err)
	}
}
