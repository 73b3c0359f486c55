package cli

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/hivellm/nexus/cmd/nexus/node"
)

// confirmSkip asks the operator to confirm which log entries to skip, since they will never take effect.
func (p *program) confirmSkip(ctx context.Context, entries []uint64) error {
	phrase := "skip entry " + node.JoinEntries(entries)
	fmt.Fprintf(p.notes, "These log entries will have no effect. Start every node of the cluster once with the same --skip-entry,\n"+
		"or their data will diverge. To continue, type: %s\n", phrase)
	return p.confirm(ctx, phrase, "--skip-entry was not confirmed; the node was not started")
}

// confirm reads a line, which must be the phrase.
func (p *program) confirm(ctx context.Context, phrase, otherwise string) error {
	line, err := p.readLine(ctx)
	if err == nil && line != phrase {
		return usage("%s", otherwise)
	}
	return err
}

// readLine reads what the operator types, unless the command is interrupted first.
func (p *program) readLine(ctx context.Context) (string, error) {
	typed := make(chan string, 1)
	go func() { // it ends with the process at the latest
		line, _ := bufio.NewReader(io.LimitReader(p.in, 1<<10)).ReadString('\n') // without a line, nothing was typed
		typed <- strings.TrimSpace(line)
	}()
	select {
	case line := <-typed:
		return line, nil
	case <-ctx.Done():
		return "", context.Cause(ctx)
	}
}

func indexesOf(flag []uint) (indexes []uint64) {
	for _, index := range flag {
		indexes = append(indexes, uint64(index))
	}
	return indexes
}
