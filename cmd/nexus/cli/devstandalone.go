package cli

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"

	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/node"
	"github.com/hivellm/nexus/cmd/nexus/output"
	"github.com/hivellm/nexus/cmd/nexus/provision"
)

// standaloneSteps returns the steps of a start with --standalone.
func (d *development) standaloneSteps() []func(context.Context) error {
	return []func(context.Context) error{d.prepareFolder, d.startStandalone, d.awaitReady, d.populateStandalone, d.startConsole, d.describeStandalone}
}

// startStandalone starts the node.
func (d *development) startStandalone(context.Context) error {
	port := d.options.basePort
	if port == 0 {
		port = devBasePort
	}
	n := &devNode{dir: d.dir, devNodeState: devNodeState{
		Name: config.DefaultStandaloneName, HTTP: net.JoinHostPort("127.0.0.1", strconv.Itoa(port)), Data: d.dir,
	}}
	n.Bolt, _ = (&config.Config{HTTP: config.HTTP{Listen: n.HTTP}}).BoltListen()
	d.nodes = []*devNode{n}
	if err := checkPort(n.HTTP, "the node"); err != nil {
		return err
	}
	if err := os.MkdirAll(d.dir, 0o700); err != nil {
		return fmt.Errorf("create the directory: %w", err)
	}
	executable, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find this program's file: %w", err)
	}
	n.process, err = startNodeProcess(nodeProcessSpec{
		Name: n.Name, Executable: executable, LogFile: filepath.Join(d.dir, "nexus.log"),
		Arguments: []string{"serve", "--mode", config.ModeStandalone, "--data_dir", d.dir, "--http.listen", n.HTTP, "--auth.required=false", "--stop-with-input"},
	})
	if err == nil {
		n.Pid = n.process.Pid()
	}
	return err
}

func (d *development) populateStandalone(ctx context.Context) error {
	if d.options.noSample {
		return nil
	}
	own, err := client.New(client.Options{Addresses: d.addresses()})
	if err != nil {
		return err
	}
	return loadSample(ctx, own)
}

// describeStandalone writes dev.json, then prints the node and two commands to try.
func (d *development) describeStandalone(context.Context) error {
	n := d.nodes[0]
	key, err := provision.ReadKey(filepath.Join(d.dir, provision.FileDefaultKey))
	if err != nil {
		return err
	}
	tenant := devTenantState{Name: node.StandaloneTenant, Key: key.Reveal()}
	d.described = true
	state := devState{Nodes: []devNodeState{n.devNodeState}, Tenants: []devTenantState{tenant}}
	if err := writeDevState(d.dir, state); err != nil {
		return err
	}
	if d.program.format == output.FormatJSON {
		return d.printState(state)
	}
	table := output.Table{Columns: []string{"node", "http", "bolt", "pid", "data"}, Rows: [][]string{{n.Name, n.HTTP, n.Bolt, fmt.Sprint(n.Pid), n.Data}}}
	if err := d.program.printer().Table(table); err != nil {
		return err
	}
	_, err = fmt.Fprintf(d.program.out, "\nNo key is required from this machine. Try:\n"+
		"  curl -s http://%s/cypher -d '{\"query\": \"MATCH (p:Person) RETURN p.name ORDER BY p.name\"}'\n"+
		"  %s shell --addr %s\n", n.HTTP, commandName(), n.HTTP)
	return err
}
