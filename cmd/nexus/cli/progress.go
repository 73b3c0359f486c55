package cli

import (
	"fmt"

	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
)

// progress shows a progress bar if notes go to a terminal.
type progress struct {
	program *program
	what    string
	shown   bool
}

func (p *program) progress(what string) *progress { return &progress{program: p, what: what} }

func (b *progress) update(done, all uint64) {
	if !isTerminal(b.program.notes) {
		return
	}
	const width = 30
	filled := width
	if all > 0 {
		filled = int(width * done / all)
	}
	b.shown = true
	fmt.Fprintf(b.program.notes, "\r%s [%-*s] %d of %d", b.what, width, bar[:filled], done, all)
}

// bar is the full bar.
const bar = "##############################"

// erase makes room for a line of output.
func (b *progress) erase() {
	if b.shown {
		fmt.Fprint(b.program.notes, "\r\x1b[K")
	}
}

func (b *progress) end() {
	if b.shown {
		fmt.Fprintln(b.program.notes)
	}
}

// copyConsole is the tenantcopy.Console of the command line.
type copyConsole struct{ program *program }

// Note implements tenantcopy.Console.
func (c copyConsole) Note(format string, args ...any) { c.program.printer().Note(format, args...) }

// Progress implements tenantcopy.Console.
func (c copyConsole) Progress(database string) (update restore.CopyProgress, end func()) {
	shown := c.program.progress(database)
	return shown.update, shown.end
}
