package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net"
)

// Free ports are sought below 32768, from where systems take the ports of outgoing connections.
const (
	firstFreePort, freePortRanges = 16000, 1600
	// claimOffset is the distance from the HTTP port to one that no node uses.
	claimOffset = 5
)

// testSteps returns the steps of a start with --test.
func (d *development) testSteps() []func(context.Context) error {
	d.options.nodes = 1
	d.options.noHub = true
	return []func(context.Context) error{d.claimPorts, d.prepareFolder, d.prepare, d.start, d.awaitReady, d.describeTest}
}

// claimPorts finds a range of free ports. It listens on one of them until the end, so that no other run takes the same range before
// the node has bound it.
func (d *development) claimPorts(context.Context) (err error) {
	for _, i := range rand.Perm(freePortRanges) {
		base := firstFreePort + i*devPortStep
		if d.portClaim, err = net.Listen("tcp", loopbackAddress(base+claimOffset)); err != nil {
			continue
		}
		for port := base; port < base+claimOffset && err == nil; port++ {
			err = checkPort(loopbackAddress(port), "the node")
		}
		if err == nil {
			d.options.basePort = base
			return nil
		}
		_ = d.portClaim.Close() // it has accepted nothing
	}
	d.portClaim = nil
	return fmt.Errorf("find free ports: %w", err)
}

func loopbackAddress(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }

func (d *development) describeTest(context.Context) error {
	return d.printState(devState{Nodes: []devNodeState{d.nodes[0].devNodeState}, OperatorKey: d.operator.Reveal(), Tenants: []devTenantState{}})
}

// printState prints what dev.json has as one line, with the URLs of the first node and of the console.
func (d *development) printState(state devState) error {
	line := struct {
		HTTP    string `json:"http"`
		Bolt    string `json:"bolt"`
		Console string `json:"console,omitempty"`
		devState
	}{HTTP: "http://" + d.nodes[0].HTTP, Bolt: "bolt://" + d.nodes[0].Bolt, devState: state}
	if d.hub.hasGateway() {
		line.HTTP, line.Bolt = "https://"+d.nodes[0].HTTP, "bolt+ssc://"+d.nodes[0].Bolt
	}
	if d.console != nil {
		line.Console = d.console.Link()
	}
	return json.NewEncoder(d.program.out).Encode(line)
}
