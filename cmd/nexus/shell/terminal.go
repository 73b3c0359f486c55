package shell

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/reeflective/readline"
	"golang.org/x/term"

	"github.com/hivellm/nexus/graph/cypher/parse"
)

// Terminal are the settings of an interactive session.
type Terminal struct {
	// HistoryFile keeps what was typed; "" for none.
	HistoryFile string
	Color       bool
}

// Interact runs what is typed on standard input, until Ctrl-D, :quit or a signal to terminate. It does not end with ctx,
// which Ctrl-C cancels for all other commands.
func (s *Session) Interact(ctx context.Context, t Terminal) error {
	ctx, stop := signal.NotifyContext(context.WithoutCancel(ctx), syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	defer s.leave(ctx)
	s.Files.Typed = true
	editor, err := s.editor(t)
	if err != nil {
		return err
	}
	for !s.quit && ctx.Err() == nil {
		editor.Completer = s.completer(ctx)
		switch text, err := read(ctx, editor); {
		case errors.Is(err, readline.ErrInterrupt):
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		default:
			s.enter(ctx, text)
		}
	}
	return nil
}

// roomBelow follows the text: it moves the cursor two rows down, scrolling if need be, and back. The editor draws below
// the text, and without asking the terminal it cannot know that it is in the last row.
const roomBelow = "\x1bD\x1bD\x1b[2A"

func (s *Session) editor(t Terminal) (*readline.Shell, error) {
	editor := readline.NewShell()
	for name, on := range map[string]bool{
		"enable-bracketed-paste": true, "completion-ignore-case": true, "menu-complete-display-prefix": true,
		"convert-meta": false, "input-meta": true, "output-meta": true,
		"cursor-position-probe": false, // the editor drops the keys that arrive together with the terminal's answer
	} {
		if err := editor.Config.Set(name, on); err != nil {
			return nil, err
		}
	}
	editor.Prompt.Primary(s.prompt)
	editor.PasteTransformer = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace
	editor.AcceptMultiline = func(text []rune) bool {
		_, finished := split(string(text))
		return finished
	}
	editor.SyntaxHighlighter = func(text []rune) string {
		if t.Color {
			return highlight(string(text)) + roomBelow
		}
		return string(text) + roomBelow
	}
	h, err := openHistory(t.HistoryFile)
	if err != nil {
		fmt.Fprintf(s.Notes, "note: the history is not saved: %v\n", err)
	}
	editor.History.Add("history", h)
	return editor, nil
}

// read waits for input. Reading a terminal cannot be interrupted, so once ctx has ended, the reader stays until the program
// exits.
func read(ctx context.Context, editor *readline.Shell) (string, error) {
	state, err := term.GetState(int(os.Stdin.Fd()))
	if err != nil {
		return "", err
	}
	var text string
	done := make(chan error, 1)
	go func() {
		var err error
		text, err = editor.Readline()
		done <- err
	}()
	select {
	case err := <-done:
		return text, err
	case <-ctx.Done():
		return "", errors.Join(context.Cause(ctx), term.Restore(int(os.Stdin.Fd()), state))
	}
}

func (s *Session) prompt() string {
	prompt := "nexus"
	if s.Database != "" {
		prompt += ":" + s.Database
	}
	switch {
	case s.tx == nil:
		return prompt + "> "
	case s.tx.spoiled:
		return prompt + "! "
	}
	return prompt + "# "
}

func split(text string) (statements []parse.ScriptStatement, finished bool) {
	var splitter parse.Splitter
	for line := range strings.SplitSeq(text, "\n") {
		statements = append(statements, splitter.Add(line)...)
	}
	return statements, !splitter.Unfinished()
}

// enter runs one input, until Ctrl-C. Several statements at once are like a script: nobody has seen an error before :commit.
func (s *Session) enter(ctx context.Context, text string) {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt)
	defer stop()
	defer func() { s.missing = "" }() // the user has seen the error, and the prompt names the database
	s.unterminated = false
	statements, _ := split(text)
	before := s.outcome.Failed
	for i := 0; i < len(statements) && ctx.Err() == nil && !s.quit; i++ {
		if !s.FailAtEnd && s.outcome.Failed > before { // several statements that are entered together are a script
			fmt.Fprintf(s.Notes, "note: %d of the %d statements were not run\n", len(statements)-i, len(statements))
			return
		}
		if err := s.do(ctx, statements[i]); err != nil {
			s.fail(err)
			if len(statements) > 1 {
				s.spoil()
			}
		}
	}
}
