package ledger

import (
	"bytes"
	"testing"

	"github.com/vmihailenco/msgpack/v5"
)

func TestWriter_EncodesNumbersAsTheLibraryDoes(t *testing.T) {
	w, want := newWriter(), bytes.NewBuffer([]byte{format})
	encoder := msgpack.NewEncoder(want)
	for bits := range 65 {
		power := uint64(1) << bits
		numbers := []uint64{power - 1, power, power + 1}
		w.uints(numbers...)
		for _, n := range numbers {
			if err := encoder.EncodeUint(n); err != nil {
				t.Fatal(err)
			}
		}
		if !bytes.Equal(w.buffer.Bytes(), want.Bytes()) {
			t.Fatalf("after %d: got %x, want %x", numbers, w.buffer.Bytes(), want.Bytes())
		}
	}
}
