package simulation

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// commandTimeout is the operator's patience, and disturbedTimeout that under faults.
const commandTimeout, disturbedTimeout = 90 * time.Second, 5 * time.Second

// terminal runs commands with a key, each at the next of some nodes.
type terminal struct {
	w     *world
	hosts []*site.Host
	key   string
	input string
	// changes and before are as in site.Command.
	changes int
	before  func(route string)
	// done is the exit code with which a repeated command says that its first run had the effect.
	done int
}

// at returns the operator's terminal for some nodes, by default all.
func (w *world) at(hosts ...*site.Host) terminal {
	if len(hosts) == 0 {
		hosts = w.hosts()
	}
	return terminal{w: w, hosts: hosts, key: w.operator}
}

func (t terminal) as(key string) terminal           { t.key = key; return t }
func (t terminal) reading(input []byte) terminal    { t.input = string(input); return t }
func (t terminal) interrupted(changes int) terminal { t.changes = changes; return t }
func (t terminal) doneIf(exit int) terminal         { t.done = exit; return t }

func (t terminal) observed(before func(route string)) terminal { t.before = before; return t }

// try runs a command once.
func (t terminal) try(arguments ...string) site.Result {
	w, at := t.w, "offline"
	c := site.Command{Arguments: arguments, Input: t.input, Timeout: commandTimeout, Changes: t.changes, Before: t.before}
	if len(t.hosts) > 0 {
		h, keyFile := w.next(t.hosts), w.path(w.unique("key"))
		w.check(os.WriteFile(keyFile, []byte(t.key), 0o600))
		at, c.Arguments = h.Name, slices.Concat(arguments, []string{"--addr", h.Address(), "--key-file", keyFile})
		if w.disturbed() {
			c.Timeout = disturbedTimeout
		}
	}
	result := w.site.Run(c)
	w.logf("%s$ nexus %s → %s %.300s", at, strings.Join(arguments, " "), result, bytes.Join(bytes.Fields(result.Out), nil))
	return result
}

// must runs a command and returns its output. If it fails under faults, it is repeated after their repair.
func (t terminal) must(arguments ...string) []byte {
	result := t.try(arguments...)
	if result.Exit != 0 && t.w.disturbed() {
		t.w.repair()
		if result = t.try(arguments...); result.Exit != 0 && result.Exit == t.done {
			return nil
		}
	}
	if result.Exit != 0 {
		t.w.fail("command", "nexus %s: %s", strings.Join(arguments, " "), result)
	}
	return result.Out
}

// must runs a command of the operator at any node of any cell.
func (w *world) must(arguments ...string) []byte { return w.at().must(arguments...) }

// offline runs a command that needs no cluster.
func (w *world) offline(input string, arguments ...string) []byte {
	return terminal{w: w, input: input}.must(arguments...)
}
