package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	apiclient "github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/provision"
)

// followPatience is how long a reader that has begun waits for a cluster that does not answer.
const followPatience = 10 * time.Minute

// pageTimeout is how long a node may take for a page. One that hangs is then left for the next.
const pageTimeout = 35 * time.Second

type changesOptions struct {
	database, after, cursorFile string
	selectors                   []string
	follow                      bool
}

func (p dataCommands) changesCommand() *cobra.Command {
	var o changesOptions
	command := &cobra.Command{
		Use:   "changes",
		Short: "Print the changes of a database as JSON Lines, and follow them",
		Args:  cobra.NoArgs,
		RunE:  func(c *cobra.Command, _ []string) error { return o.run(c.Context(), p.program) },
	}
	command.Flags().StringVar(&o.database, "database", "", "database (default: default)")
	command.Flags().StringVar(&o.after, "after", "", "where to begin unless the cursor file exists: a cursor, earliest or now")
	command.Flags().StringVar(&o.cursorFile, "cursor-file", "", "file that keeps the cursor of what was printed, to resume from")
	command.Flags().StringArrayVar(&o.selectors, "select", nil, "a selector as a JSON object; with several, a change must match any")
	command.Flags().BoolVarP(&o.follow, "follow", "f", false, "wait for further changes until interrupted")
	return command
}

// request returns the first request. The cursor file takes precedence, so that the same command resumes.
func (o *changesOptions) request() (types.ChangesRequest, error) {
	request := types.ChangesRequest{Database: o.database, After: o.after}
	for _, text := range o.selectors {
		var selector map[string]any
		decoder := json.NewDecoder(strings.NewReader(text))
		decoder.UseNumber()
		if err := decoder.Decode(&selector); err != nil || selector == nil || !json.Valid([]byte(text)) {
			return request, usage(`--select takes one JSON object, such as {"select": "n", "labels": ["Order"]}`)
		}
		request.Selectors = append(request.Selectors, selector)
	}
	if o.cursorFile != "" {
		switch content, err := readTextFile(o.cursorFile, maxSecretBytes); {
		case err == nil:
			request.After = strings.TrimSpace(string(content))
			if request.After == "" {
				return request, usage("%s is empty: put a cursor into it, or delete it and give --after", o.cursorFile)
			}
		case !errors.Is(err, fs.ErrNotExist):
			return request, err
		}
	}
	if request.After == "" {
		return request, usage("say where to begin: --after earliest, --after now, or --after with a cursor")
	}
	return request, nil
}

func (o *changesOptions) run(ctx context.Context, p *program) error {
	request, err := o.request()
	if err != nil {
		return err
	}
	cluster, err := p.client()
	if err != nil {
		return err
	}
	patient, err := cluster.ForJob(cluster.Key(), "", followPatience)
	if err != nil {
		return err
	}
	c := cluster.API() // the first request fails at once, and the others wait for the tenant's rate
	if o.follow {
		c = patient
	}
	for more := true; more && err == nil; c = patient {
		request.After, more, err = o.copyPage(ctx, c, request, p.out)
	}
	if err == nil && o.follow {
		err = patient.FollowChanges(ctx, request, func(page types.ChangePage) error { return o.print(p.out, nil, page) })
	}
	if o.follow && ctx.Err() != nil {
		return nil
	}
	return client.Adapt(err)
}

// copyPage prints the next page. It asks for JSON Lines, of which it need only parse the last one. That has the cursor, or from a node
// of release 0.23.0 the whole page.
func (o *changesOptions) copyPage(ctx context.Context, c *apiclient.Client, request types.ChangesRequest, out io.Writer) (next string, more bool, err error) {
	body, err := json.Marshal(request)
	if err != nil {
		return "", false, err
	}
	lines, err := c.Do(ctx, apiclient.Request{
		Method: http.MethodPost, Path: "/changes", Header: http.Header{"Accept": {"application/x-ndjson"}}, Body: body, Safe: true, AttemptTimeout: pageTimeout,
	})
	if err != nil {
		return "", false, err
	}
	var page types.ChangePage
	last := bytes.LastIndexByte(bytes.TrimSpace(lines), '\n') + 1
	if err := json.Unmarshal(lines[last:], &page); err != nil || page.Next == "" {
		return "", false, errors.New("the response to POST /changes does not end with a cursor")
	}
	return page.Next, page.More, o.print(out, lines[:last], page)
}

// atomicWriteBytes is how much a pipe on Linux takes whole or not at all.
const atomicWriteBytes = 4096

// print writes lines and the events of a page, and then stores its cursor. So a kill may repeat some events, but loses and cuts none.
func (o *changesOptions) print(out io.Writer, lines []byte, page types.ChangePage) error {
	text := bytes.NewBuffer(lines)
	encoder := json.NewEncoder(text)
	encoder.SetEscapeHTML(false)
	for _, change := range page.Events {
		if err := encoder.Encode(change); err != nil {
			return err
		}
	}
	for lines = text.Bytes(); len(lines) > 0; {
		end := bytes.LastIndexByte(lines[:min(len(lines), atomicWriteBytes)], '\n') + 1
		if end == 0 {
			end = bytes.IndexByte(lines, '\n') + 1
		}
		if _, err := out.Write(lines[:end]); err != nil {
			return err
		}
		lines = lines[end:]
	}
	if o.cursorFile == "" {
		return nil
	}
	if err := provision.ReplaceFile(o.cursorFile, []byte(page.Next+"\n"), 0o644); err != nil {
		return fmt.Errorf("store the cursor: %w", err)
	}
	return nil
}
