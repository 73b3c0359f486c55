package cli

import "fmt"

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
