package shell

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"
)

// Bounds of the history. Longer input is not saved.
const (
	maxHistory    = 1000
	maxEntryBytes = 16 << 10
)

// history is the last inputs. Its file has one on each line, quoted, and only its owner may read it.
type history struct {
	file    string // "" for none
	entries []string
}

// openHistory returns a history without a file together with any error.
func openHistory(file string) (*history, error) {
	h := &history{}
	if file == "" {
		return h, nil
	}
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return h, err
	}
	lines := slices.Collect(strings.Lines(string(text)))
	last := lines[max(0, len(lines)-maxHistory):]
	for _, line := range last {
		entry, err := strconv.Unquote(strings.TrimSpace(line))
		if err != nil {
			return h, fmt.Errorf("%s is not a history of this shell", file)
		}
		h.entries = append(h.entries, entry)
	}
	if len(lines) == 0 || len(lines) > 2*maxHistory {
		if err := os.WriteFile(file, []byte(strings.Join(last, "")), 0o600); err != nil {
			return h, err
		}
	}
	h.file = file
	return h, nil
}

// Write implements readline.History.
func (h *history) Write(entry string) (int, error) {
	h.entries = append(h.entries[max(0, len(h.entries)+1-maxHistory):], entry)
	if h.file == "" || len(entry) > maxEntryBytes {
		return h.Len(), nil
	}
	file, err := os.OpenFile(h.file, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return h.Len(), err
	}
	_, err = fmt.Fprintf(file, "%q\n", entry)
	return h.Len(), errors.Join(err, file.Close())
}

// GetLine implements readline.History.
func (h *history) GetLine(i int) (string, error) {
	if i < 0 || i >= h.Len() {
		return "", nil
	}
	return h.entries[i], nil
}

// Len implements readline.History.
func (h *history) Len() int { return len(h.entries) }

// Dump implements readline.History.
func (h *history) Dump() any { return h.entries }
