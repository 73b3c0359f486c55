package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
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

type changesOptions struct {
	database, after, cursorFile string
	selectors                   []string
	follow                      bool
}

func (p *program) changesCommand() *cobra.Command {
	var o changesOptions
	command := &cobra.Command{
		Use:   "changes",
		Short: "Print the changes of a database as JSON Lines, and follow them",
		Args:  cobra.NoArgs,
		RunE:  func(c *cobra.Command, _ []string) error { return o.run(c.Context(), p) },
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
			if request.After = strings.TrimSpace(string(content)); request.After == "" {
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
	emit := func(page types.ChangePage) error { return printPage(p.out, page, o.cursorFile) }
	patient, err := cluster.ForJob(cluster.Key(), "", followPatience)
	if err != nil {
		return err
	}
	if !o.follow {
		return client.Adapt(readChanges(ctx, cluster.API(), patient, request, emit))
	}
	if err = patient.FollowChanges(ctx, request, emit); ctx.Err() != nil {
		return nil
	}
	return client.Adapt(err)
}

// readChanges passes on pages up to the last event. The first request fails at once, and the others wait for the tenant's rate.
func readChanges(ctx context.Context, c, patient *apiclient.Client, request types.ChangesRequest, emit func(types.ChangePage) error) error {
	for {
		page, err := c.Changes(ctx, request)
		if err == nil {
			err = emit(page)
		}
		if err != nil || !page.More {
			return err
		}
		c, request.After = patient, page.Next
	}
}

// printPage stores the cursor after the events are written, so a kill may repeat some and loses none.
func printPage(out io.Writer, page types.ChangePage, cursorFile string) error {
	encoder := json.NewEncoder(out) // one write for each line
	encoder.SetEscapeHTML(false)
	for _, change := range page.Events {
		if err := encoder.Encode(change); err != nil {
			return err
		}
	}
	if cursorFile == "" {
		return nil
	}
	if err := provision.ReplaceFile(cursorFile, []byte(page.Next+"\n"), 0o644); err != nil {
		return fmt.Errorf("store the cursor: %w", err)
	}
	return nil
}
