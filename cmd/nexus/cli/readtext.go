package cli

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/hivellm/nexus/api/codec/input"
)

// readText returns a whole text as UTF-8. One of more than maxBytes is an error, since a part of it could mean something else.
func readText(r io.Reader, name string, maxBytes int) ([]byte, error) {
	text, err := io.ReadAll(io.LimitReader(input.NewReader(r), int64(maxBytes)+1))
	if bad, ok := errors.AsType[*input.Error](err); ok {
		return nil, usage("%s: %s", name, bad)
	}
	if err == nil && len(text) > maxBytes {
		return nil, fmt.Errorf("%s has more than %d MiB", name, maxBytes>>20)
	}
	return text, err
}

// readTextFile is readText for a file.
func readTextFile(path string, maxBytes int) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return readText(file, path, maxBytes)
}

// maxSecretBytes bounds a file with a token, a password or a cursor.
const maxSecretBytes = 1 << 20
