package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/inspect"
	"github.com/hivellm/nexus/cmd/nexus/output"
)

const (
	// lookInterval is the pause of a command that waits for a state of the cluster.
	lookInterval = 500 * time.Millisecond
	// lookTimeout is how long a node that hangs keeps such a command from asking the next one.
	lookTimeout = 6 * time.Second
)

// unwell ends a command that worked and found the cluster in trouble.
type unwell struct {
	what string
	exit int
}

// Error implements error.
func (e *unwell) Error() string { return e.what }

// doctorCommands examine a cluster.
type doctorCommands struct{ *program }

func (p *program) doctor() doctorCommands { return doctorCommands{p} }

// look calls ask until it is content, fails for good, or the time is over. It calls it at least once.
func (p doctorCommands) look(ctx context.Context, wait time.Duration, ask func(*client.Client) (content bool, err error)) error {
	cluster, err := p.client()
	if err != nil {
		return err
	}
	for until := time.Now().Add(wait); ; {
		content, err := ask(cluster.Within(lookTimeout))
		if content || time.Now().After(until) || err != nil && p.exitCode(err) != apierror.ExitUnavailable {
			return err
		}
		select {
		case <-time.After(lookInterval):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

func (p doctorCommands) clusterStatusCommand() *cobra.Command {
	var wait time.Duration
	command := &cobra.Command{
		Use:   "status",
		Short: "Show the cluster's nodes, how many failures it tolerates, and what to do next",
		Long:  "Shows the cluster's nodes and its condition. Exit code: 0 healthy, 8 degraded, 5 no quorum or no node reached.",
		Args:  cobra.NoArgs,
		RunE:  func(c *cobra.Command, _ []string) error { return p.clusterStatus(c.Context(), wait) },
	}
	command.Flags().DurationVar(&wait, "wait", 0, "wait this long for the cluster to be healthy, such as 2m")
	return command
}

func (p doctorCommands) clusterStatus(ctx context.Context, wait time.Duration) error {
	var answer []byte
	var status inspect.Status
	err := p.look(ctx, wait, func(cluster *client.Client) (_ bool, err error) {
		if answer, err = cluster.Do(ctx, http.MethodGet, inspect.StatusPath, nil); err == nil {
			status, err = inspect.ParseStatus(answer)
		}
		return status.Condition == health.Healthy, err
	})
	if err != nil {
		return err
	}
	printer := p.printer()
	if err := printer.Data(answer, status.Table); err != nil {
		return err
	}
	if printer.Format == output.FormatTable {
		printer.Note("%s", strings.Join(status.Notes(), "\n"))
	}
	switch {
	case status.Condition == health.Down:
		return &unwell{status.Sentence(), apierror.ExitUnavailable}
	case status.Condition == health.Degraded:
		return &unwell{status.Sentence(), apierror.ExitPartlyDone}
	case printer.Format == output.FormatTable:
		printer.Note("%s", status.Sentence())
	}
	return nil
}

func (p doctorCommands) doctorCommand() *cobra.Command {
	var wait time.Duration
	command := &cobra.Command{
		Use:   "doctor",
		Short: "Check the cluster and every node, and say how to repair what is wrong",
		Long: "Checks quorum, lag, disks, clocks, certificates, snapshots, the log archive, erasure, the hub, settings, versions, the stored bytes,\n" +
			"digests, the systems' limits, and keys that tenants of two cells share. It needs one node that responds, and no quorum.\n" +
			"Exit code: 0 all ok, 8 warnings, 1 failures, 5 no node reached.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			var found health.Diagnosis
			err := p.look(c.Context(), wait, func(cluster *client.Client) (bool, error) {
				told := found.Pending
				found = health.Diagnosis{}
				err := cluster.Into(c.Context(), http.MethodGet, "/cluster/doctor", nil, &found)
				waits := found.Pending && found.Result != health.Failure
				if waits && !told {
					p.printer().Note("the nodes are recounting their data; waiting up to %v", wait)
				}
				return !waits, err
			})
			if err != nil {
				return err
			}
			cluster, err := p.client()
			if err != nil {
				return err
			}
			p.addSharedKeys(c.Context(), cluster.Within(lookTimeout), &found)
			return p.printDiagnosis(found)
		},
	}
	command.Flags().DurationVar(&wait, "wait", time.Minute, "wait this long for the nodes to recount their data")
	return command
}

// printDiagnosis prints findings, and returns an error unless all are ok.
func (p doctorCommands) printDiagnosis(d health.Diagnosis) error {
	table := output.Table{Columns: []string{"result", "check", "node", "why"}}
	count := map[health.Result]int{}
	for _, f := range d.Findings {
		count[f.Result]++
		table.Rows = append(table.Rows, []string{string(f.Result), f.Check, f.Node, f.Why})
		if f.Remedy != "" {
			table.Rows = append(table.Rows, []string{"", "", "", "next: " + f.Remedy})
		}
	}
	text, err := json.Marshal(d)
	if err == nil {
		err = p.printer().Data(text, func() (output.Table, error) { return table, nil })
	}
	if err != nil || d.Result == health.OK {
		return err
	}
	verdict := &unwell{fmt.Sprintf("failures: %d, warnings: %d", count[health.Failure], count[health.Warning]), apierror.ExitFailure}
	if d.Result == health.Warning {
		verdict.exit = apierror.ExitPartlyDone
	}
	return verdict
}

func (p doctorCommands) debugCommand() *cobra.Command {
	var cpuSeconds int
	command := &cobra.Command{
		Use:   "debug [FILE]",
		Short: "Collect diagnostic files from all nodes, without secrets or tenants' data",
		Long: "Writes a .tar.gz with the doctor's findings and each node's status, metrics, settings, recent log, goroutines and heap\n" +
			"profile. FILE is nexus-debug-TIME.tar.gz unless given; - is standard output. Exit code 8: a part is missing.",
		Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			if cpuSeconds < 0 || cpuSeconds > types.MaxCPUProfileSeconds {
				return usage("--cpu-seconds must be from 1 to %d", types.MaxCPUProfileSeconds)
			}
			cluster, err := p.client()
			if err != nil {
				return err
			}
			bundle, err := inspect.Collect(c.Context(), cluster.Within(lookTimeout))
			if err == nil && cpuSeconds > 0 {
				err = bundle.AddCPUProfiles(c.Context(), cpuSeconds)
			}
			if err != nil {
				return err
			}
			path := cmp.Or(cmp.Or(arguments...), "nexus-debug-"+time.Now().UTC().Format("20060102-150405")+".tar.gz")
			if err := p.saveBundle(bundle, path); err != nil {
				return fmt.Errorf("write the bundle: %w", err)
			}
			if len(bundle.Missing) > 0 {
				return &partlyDone{"the bundle lacks " + strings.Join(bundle.Missing, ", ")}
			}
			return nil
		},
	}
	command.Flags().IntVar(&cpuSeconds, "cpu-seconds", 0, fmt.Sprintf("also take CPU, mutex and block profiles of each node, for up to %d seconds", types.MaxCPUProfileSeconds))
	return command
}

func (p doctorCommands) saveBundle(bundle *inspect.Bundle, path string) error {
	if path == "-" {
		return bundle.Write(p.out)
	}
	file, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(bundle.Write(file), file.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return p.printValue(map[string]any{"bundles": []any{map[string]any{"file": path, "files": len(bundle.Files)}}}, "bundles", []string{"file", "files"})
}
