//go:build system

package cli

import "testing"

// TestScripts covers the commands and modes that TestSmoke does not.
func TestScripts(t *testing.T) { runScripts(t, "testdata/script") }
