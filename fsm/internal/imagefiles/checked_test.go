package imagefiles

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestReader_ReturnsOnlyWhatWasWritten(t *testing.T) {
	const framed = blockBytes + sumBytes
	for _, size := range []int{0, 1, blockBytes - 1, blockBytes, blockBytes + 1, 3 * blockBytes} {
		data := make([]byte, size)
		_, _ = rand.NewChaCha8([32]byte{}).Read(data)
		var file bytes.Buffer
		w := newCheckedWriter(&file, "a")
		for piece := range slices.Chunk(data, 50_001) {
			if _, err := w.Write(piece); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		stream := file.Bytes()
		if got, err := io.ReadAll(newCheckedReader(bytes.NewReader(stream), "a")); err != nil || !bytes.Equal(got, data) {
			t.Fatalf("%d bytes: read %d, %v", size, len(got), err)
		}
		refuse := func(what string, stream []byte, label string) {
			t.Helper()
			if got, err := io.ReadAll(newCheckedReader(bytes.NewReader(stream), label)); !errors.Is(err, ErrDamaged) || !bytes.HasPrefix(data, got) {
				t.Fatalf("%d bytes, %s: read %d, %v", size, what, len(got), err)
			}
		}
		refuse("another label", stream, "b")
		refuse("longer", append(bytes.Clone(stream), 0), "a")
		for _, at := range []int{0, 7, blockBytes - 1, blockBytes, framed - 1, framed, framed + sumBytes, 2 * framed, len(stream) - sumBytes, len(stream) - 1} {
			if at < len(stream) {
				flipped := bytes.Clone(stream)
				flipped[at] ^= 4
				refuse("flipped", flipped, "a")
				refuse("cut", stream[:at], "a")
			}
		}
		if len(stream) > 2*framed {
			refuse("swapped", slices.Concat(stream[framed:2*framed], stream[:framed], stream[2*framed:]), "a")
		}
	}
}
