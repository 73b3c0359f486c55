package history

import (
	"encoding/json"
	"os"
	"path/filepath"
	"time"
)

// The files in the directory of a run.
const (
	// StepsFile has the history so far, and LogFile its requests, commands and the nodes' logs.
	StepsFile, LogFile = "steps.txt", "log.txt"
	reportFile         = "report.json"
)

// Report is what a run has done. It is saved before each step, so that it outlasts a panic.
type Report struct {
	History History
	// Failure is "CHECK: what is wrong", or "".
	Failure string
	// Completed has the actions of the steps that ran to their end, in order.
	Completed []string
	// Skipped has the steps that did not apply.
	Skipped []string
	// Seen has the log commands and routes that were used.
	Seen []string
	// Running and Stopped are the virtual time that has passed with and without running nodes.
	Running, Stopped time.Duration
}

// Save writes the report and its steps into a directory.
func (r *Report) Save(dir string) error {
	encoded, err := json.Marshal(r)
	if err != nil {
		return err
	}
	for name, content := range map[string][]byte{reportFile: encoded, StepsFile: []byte(r.History.String())} {
		path := filepath.Join(dir, name)
		_ = os.Remove(path) // ext4 flushes a file that is truncated and written again
		if err := os.WriteFile(path, content, 0o600); err != nil {
			return err
		}
	}
	return nil
}

// Load reads what Save has written.
func Load(dir string) (r Report, err error) {
	encoded, err := os.ReadFile(filepath.Join(dir, reportFile))
	if err == nil {
		err = json.Unmarshal(encoded, &r)
	}
	return r, err
}
