package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/output"
)

// topPageSize is the largest page of GET /admin/top.
const topPageSize = 10_000

func (p tenantCommands) tenantTopCommand() *cobra.Command {
	var (
		sort         string
		limit        int
		all, queries bool
	)
	command := &cobra.Command{
		Use: "top", Short: "Show the tenants with the highest load, size or share of a limit", Args: cobra.NoArgs,
		Long: "Requests, refusals and processor time are those of about the last minute, on all nodes.\n" +
			"--sort takes processor, requests, refused, storage, nodes, relationships, databases, month_requests, month_writes,\n" +
			"month_compute, id, share (of the nearest limit), or share.storage, share.nodes, share.relationships, share.databases,\n" +
			"share.rate, share.month_requests, share.month_writes.\n" +
			"--queries ranks query shapes instead, in all tenants of a cell, for the last one to two hours. It needs query.admin.",
		RunE: func(c *cobra.Command, _ []string) error {
			switch {
			case queries && (all || c.Flags().Changed("sort")):
				return usage("--queries ranks by processor time, and takes only --limit")
			case all && c.Flags().Changed("limit"):
				return usage("use either --limit or --all")
			case all:
				limit = math.MaxInt
			case limit < 1:
				return usage("--limit must be at least 1")
			}
			if queries {
				return p.printTopQueries(c.Context(), limit)
			}
			top, err := p.readTop(c.Context(), sort, limit)
			if err != nil {
				return err
			}
			return p.printTop(top)
		},
	}
	flags := command.Flags()
	flags.StringVar(&sort, "sort", "processor", "figure to sort by, the highest first")
	flags.IntVar(&limit, "limit", 20, "number of tenants or shapes to show")
	flags.BoolVar(&queries, "queries", false, "show the costliest query shapes of all tenants")
	flags.BoolVar(&all, "all", false, "show all tenants")
	return command
}

// readTop joins pages until it has limit tenants. A tenant that sank to a later page meanwhile is listed once.
func (p tenantCommands) readTop(ctx context.Context, sort string, limit int) (types.Top, error) {
	cluster, err := p.client()
	if err != nil {
		return types.Top{}, err
	}
	top := types.Top{Tenants: []types.TopTenant{}, Missing: []string{}, Next: new("")}
	listed := map[string]bool{}
	for top.Next != nil && len(top.Tenants) < limit {
		page, err := cluster.API().Admin().Top(ctx, types.TopRequest{Sort: sort, After: *top.Next, Limit: min(limit-len(top.Tenants), topPageSize)})
		if err != nil {
			return top, err
		}
		for _, tenant := range page.Tenants {
			if !listed[tenant.ID] {
				top.Tenants = append(top.Tenants, tenant)
				listed[tenant.ID] = true
			}
		}
		top.Total = page.Total
		top.WindowMs = page.WindowMs
		top.Next = page.Next
		top.Missing = append(top.Missing, page.Missing...)
	}
	slices.Sort(top.Missing)
	top.Missing = slices.Compact(top.Missing)
	return top, nil
}

func (p tenantCommands) printTop(top types.Top) error {
	text, err := json.Marshal(top)
	if err != nil {
		return fmt.Errorf("encode the output: %w", err)
	}
	if len(top.Missing) > 0 {
		p.printer().Note("warning: the recent requests on %s are not counted: no answer", strings.Join(top.Missing, ", "))
	}
	return p.printer().Data(text, func() (output.Table, error) {
		p.printer().Note("%d of %d tenants; requests, refused and cpu_ms cover the last %d s; %% is the used share of a limit",
			len(top.Tenants), top.Total, top.WindowMs/1000)
		return topTable(top.Tenants), nil
	})
}

func topTable(tenants []types.TopTenant) output.Table {
	table := output.Table{Columns: []string{"id", "name", "plan", "requests", "refused", "cpu_ms", "storage",
		"storage%", "nodes%", "rels%", "dbs%", "rate%", "month_req%", "month_wr%"}}
	for _, t := range tenants {
		row := []string{t.ID, t.Name, t.Plan, strconv.FormatUint(t.Requests, 10), strconv.FormatUint(t.Refused, 10),
			strconv.FormatFloat(t.ProcessorMs, 'f', 1, 64), health.Size(t.StorageBytes)}
		s := t.Shares
		for _, share := range []*float64{s.Storage, s.Nodes, s.Relationships, s.Databases, s.Rate, s.MonthRequests, s.MonthWrites} {
			row = append(row, percent(share))
		}
		table.Rows = append(table.Rows, row)
	}
	return table
}

// percent rounds down, so that 100 means that the limit is reached. It returns "-" for no limit.
func percent(share *float64) string {
	if share == nil {
		return "-"
	}
	return strconv.FormatFloat(math.Floor(*share*100+1e-9), 'f', 0, 64)
}

var topQueryColumns = []string{"shape", "processor_ms", "calls", "failures", "mean_ms", "max_ms", "tenants", "costliest_tenant", "costliest_tenant_ms", "missing_index"}

func (p tenantCommands) printTopQueries(ctx context.Context, limit int) error {
	cluster, err := p.client()
	if err != nil {
		return err
	}
	top, err := cluster.API().Admin().TopQueries(ctx, limit)
	if err != nil {
		return err
	}
	if len(top.Missing) > 0 {
		p.printer().Note("warning: the queries on %s are not counted: no answer", strings.Join(top.Missing, ", "))
	}
	return p.printValue(top, "shapes", topQueryColumns)
}
