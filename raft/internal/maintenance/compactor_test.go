package maintenance

import "testing"

func TestTrailing_IsAboutSixtyFourMegabytes(t *testing.T) {
	for _, c := range []struct{ entries, sizeBytes, want uint64 }{
		{8192, 8192 * 100, maxTrailing},
		{1000, 1000 << 16, 1024},
		{128, 64 << 20, minTrailing},
		{10, 40 << 20, minTrailing},
		{1, 0, maxTrailing},
	} {
		if got := trailingEntries(c.entries, c.sizeBytes); got != c.want {
			t.Errorf("%d entries of %d bytes in all leave %d, want %d", c.entries, c.sizeBytes, got, c.want)
		}
	}
}
