package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/output"
)

const cellsPath = "/admin/cells"

func cellPath(name string) string { return cellsPath + "/" + url.PathEscape(name) }

// cellCommands manage the cells of a service, and move tenants between them.
type cellCommands struct{ *program }

func (p *program) cells() cellCommands { return cellCommands{p} }

func (p cellCommands) cellCommand() *cobra.Command {
	command := &cobra.Command{
		Use: "cell", Short: "Run several clusters as one service (operator key)", Args: cobra.NoArgs, RunE: needsSubcommand,
		Long: "A cell is a cluster. Each tenant lives in one, and is reached through any. The first cluster is the home, which knows where\n" +
			"every tenant is.",
	}
	command.AddCommand(p.cellAddCommand(), p.cellJoinCommand(), p.cellListCommand(), p.cellSetCommand(), p.cellDrainCommand(),
		p.cellMovesCommand(), p.cellRemoveCommand(), p.cellLeaveCommand(), p.cellDiscardCommand())
	return command
}

// cellTraits are the flags that say which tenants a cell gets.
type cellTraits struct {
	flags     *pflag.FlagSet
	labels    []string
	dedicated bool
	capacity  string
}

func (t *cellTraits) register(flags *pflag.FlagSet) {
	t.flags = flags
	flags.StringSliceVar(&t.labels, "labels", nil, "what a placement can ask for, such as a region; user:ID and plan:NAME get those new users of HiveHub")
	flags.BoolVar(&t.dedicated, "dedicated", false, "take only tenants that ask for the cell's name or one of its labels")
	flags.StringVar(&t.capacity, "capacity", "", "`SIZE` that the cell should store, such as 500GiB, or disk (default: its smallest disk)")
}

// change returns the flags that were given.
func (t *cellTraits) change() (change types.CellChange, err error) {
	if t.flags.Changed("labels") {
		change.Labels = new(append([]string{}, t.labels...))
	}
	if t.flags.Changed("dedicated") {
		change.Dedicated = &t.dedicated
	}
	if t.flags.Changed("capacity") {
		var size int64
		if t.capacity != "disk" {
			if size, err = config.ParseSize(t.capacity); err != nil {
				return change, usage("--capacity: %s, or disk", err)
			}
		}
		change.CapacityBytes = new(uint64(size))
	}
	return change, nil
}

func (p cellCommands) cellAddCommand() *cobra.Command {
	var traits cellTraits
	var replace bool
	command := &cobra.Command{
		Use: "add NAME", Short: "Print the token with which a new, empty cluster joins as a cell", Args: cobra.ExactArgs(1),
		Long: "A single cluster becomes the home with this command, and keeps serving. Start the new cluster with cell.await_join = true and\n" +
			`the same HiveHub settings, and give it the token with "nexus cell join" within an hour.`,
		RunE: func(c *cobra.Command, arguments []string) error {
			change, err := traits.change()
			if err != nil {
				return err
			}
			if replace && change != (types.CellChange{}) {
				return usage(`--replace keeps the cell as it is: change it with "nexus cell set"`)
			}
			request := types.CellRequest{Name: arguments[0], Labels: traits.labels, Dedicated: traits.dedicated, Replace: replace}
			if change.CapacityBytes != nil {
				request.CapacityBytes = *change.CapacityBytes
			}
			return p.addCell(c.Context(), request)
		},
	}
	traits.register(command.Flags())
	command.Flags().BoolVar(&replace, "replace", false, "the cell exists, and it or the home was restored from a backup")
	return command
}

func (p cellCommands) addCell(ctx context.Context, request types.CellRequest) error {
	cluster, err := p.client()
	if err != nil {
		return err
	}
	var token types.CellToken
	if err := cluster.Into(ctx, http.MethodPost, cellsPath, request, &token); err != nil {
		return err
	}
	defer p.printer().Note("next, within an hour: nexus cell join --addr NODE_OF_%s --key-file ITS_OPERATOR_KEY, and paste the token", strings.ToUpper(request.Name))
	if p.format != "" {
		return p.printRow(token, []string{"token", "expires_at"})
	}
	_, err = fmt.Fprintln(p.out, token.Token)
	return err
}

func (p cellCommands) cellJoinCommand() *cobra.Command {
	var tokenFile string
	command := &cobra.Command{
		Use: "join", Short: `Make the cluster at --addr a cell, with the token of "cell add"`, Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			token, err := p.readCellToken(c.Context(), tokenFile)
			if err != nil {
				return usage("read the token: %s", err)
			}
			if err := p.printObject(c.Context(), http.MethodPost, "/cluster/cell", types.CellToken{Token: token}, cellColumns); err != nil {
				return err
			}
			p.printer().Note("the home's operator keys now work in this cell too")
			return nil
		},
	}
	command.Flags().StringVar(&tokenFile, "token-file", "", "file with the token (default: standard input)")
	return command
}

func (p cellCommands) readCellToken(ctx context.Context, file string) (string, error) {
	if file != "" {
		content, err := readTextFile(file, maxSecretBytes)
		return string(content), err
	}
	if isTerminal(p.in) {
		fmt.Fprint(p.notes, "token: ")
	}
	return p.readLine(ctx)
}

// cellColumns are the columns of one cell in tables.
var cellColumns = []string{"name", "state", "labels", "dedicated", "cluster_id"}

func (p cellCommands) cellListCommand() *cobra.Command {
	return &cobra.Command{
		Use: "ls", Short: "List the cells, with their tenants and room", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			answer, err := p.fetch(c.Context(), http.MethodGet, cellsPath, nil)
			var list types.CellList
			if err == nil {
				err = json.Unmarshal(answer, &list)
			}
			if err != nil {
				return err
			}
			defer p.noteCells(list)
			return p.printer().Data(answer, func() (output.Table, error) { return cellTable(list.Cells), nil })
		},
	}
}

func cellTable(list []types.Cell) output.Table {
	table := output.Table{Columns: []string{"name", "state", "condition", "tenants", "moving", "stored", "capacity", "labels", "dedicated", "version"}}
	for _, c := range list {
		figures := []string{"-", "-", "-", "-"}
		if c.Version != "" {
			figures = []string{fmt.Sprint(c.Tenants), fmt.Sprint(c.Moving), health.Size(c.StoredBytes), health.Size(c.CapacityBytes)}
		}
		table.Rows = append(table.Rows, slices.Concat([]string{c.Name, c.State, c.Condition}, figures,
			[]string{strings.Join(c.Labels, ","), fmt.Sprint(c.Dedicated), c.Version}))
	}
	return table
}

func (p cellCommands) noteCells(list types.CellList) {
	switch {
	case len(list.Cells) == 0:
		p.printer().Note(`this is a single cluster: "nexus cell add" makes it the home of others`)
	case list.HomeError != "":
		p.printer().Note("%s: tenants work on, but none is placed or moved", list.HomeError)
	}
	for _, c := range list.Cells {
		if c.Blocked > 0 {
			p.printer().Note("%s", blockedIn(c))
		}
		if c.Next != "" {
			p.printer().Note("%s is %s: %s", c.Name, c.Condition, c.Next)
		}
	}
}

func (p cellCommands) cellSetCommand() *cobra.Command {
	var traits cellTraits
	command := &cobra.Command{
		Use: "set NAME", Short: "Change which new tenants a cell gets", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			change, err := traits.change()
			if err != nil {
				return err
			}
			if change == (types.CellChange{}) {
				return usage("nothing to change: use --labels, --dedicated or --capacity")
			}
			return p.printObject(c.Context(), http.MethodPatch, cellPath(arguments[0]), change, cellColumns)
		},
	}
	traits.register(command.Flags())
	return command
}

func (p cellCommands) cellDrainCommand() *cobra.Command {
	var wait, undo bool
	command := &cobra.Command{
		Use: "drain NAME", Short: "Move all tenants of a cell to others while they work", Args: cobra.ExactArgs(1),
		Long: "The cell gets no more tenants, and sends those that it has to the cells with the same labels. The drain continues without\n" +
			"this command.",
		RunE: func(c *cobra.Command, arguments []string) error {
			if err := p.printObject(c.Context(), http.MethodPatch, cellPath(arguments[0]), types.CellChange{Draining: new(!undo)}, cellColumns); err != nil || !wait {
				return err
			}
			return p.awaitEmptyCell(c.Context(), arguments[0])
		},
	}
	command.Flags().BoolVar(&wait, "wait", false, "wait until the cell is empty, and can be removed")
	command.Flags().BoolVar(&undo, "undo", false, "cancel the drain and its moves; tenants that have moved stay where they are")
	command.MarkFlagsMutuallyExclusive("wait", "undo")
	return command
}

func (p cellCommands) awaitEmptyCell(ctx context.Context, name string) error {
	return p.follow(ctx, "the drain of "+name, func(cluster *client.Client) (string, error) {
		var list types.CellList
		if err := cluster.Into(ctx, http.MethodGet, cellsPath, nil, &list); err != nil {
			return "", err
		}
		at := slices.IndexFunc(list.Cells, func(c types.Cell) bool { return c.Name == name })
		if at < 0 || list.HomeError != "" {
			return list.HomeError, nil
		}
		switch c := list.Cells[at]; {
		case c.State != "draining":
			return "", fmt.Errorf("the drain of %s was canceled", name)
		case c.Condition != "ready":
			return name + " is " + c.Condition, nil
		case c.Blocked > 0 && c.Tenants > 0:
			return blockedIn(c), nil
		case c.Tenants+c.Moving+c.Unreported > 0:
			return fmt.Sprintf("%s: tenants %d, moving %d, usage reports for HiveHub %d", name, c.Tenants, c.Moving, c.Unreported), nil
		case !c.Current:
			return name + " has not heard of its drain yet", nil
		}
		return "", nil
	})
}

func (p cellCommands) cellRemoveCommand() *cobra.Command {
	var force bool
	command := &cobra.Command{
		Use: "remove NAME", Short: "Remove a drained cell from the service", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			if _, err := p.fetch(c.Context(), http.MethodDelete, fmt.Sprintf("%s?force=%t", cellPath(arguments[0]), force), nil); err != nil {
				return err
			}
			p.printer().Note("removed cell %s: its nodes can be stopped", arguments[0])
			return nil
		},
	}
	command.Flags().BoolVar(&force, "force", false, "also a cell that is lost for good; its tenants are lost until you import or delete them")
	return command
}

func (p cellCommands) cellLeaveCommand() *cobra.Command {
	var force bool
	command := &cobra.Command{
		Use: "leave", Short: "Make the cell at --addr a single cluster again", Args: cobra.NoArgs,
		Long: "This is for a removed cell, for a home without other cells, and with --force for a restored copy that is only looked into.",
		RunE: func(c *cobra.Command, _ []string) error {
			if _, err := p.fetch(c.Context(), http.MethodDelete, fmt.Sprintf("/cluster/cell?force=%t", force), nil); err != nil {
				return err
			}
			p.printer().Note(`this is a single cluster now; "nexus key ls" shows the operator keys that still work in it`)
			return nil
		},
	}
	command.Flags().BoolVar(&force, "force", false, "also while it is a part of its service, which may then serve the same tenants")
	return command
}
