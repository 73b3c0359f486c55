package node

import (
	"context"
	"fmt"

	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/api/rpc"
	"github.com/hivellm/nexus/cmd/nexus/config"
)

// openRPC opens the port for the npm SDK. It is the last port to be opened: a configuration that does not name it may use
// the usual one for something else, and the node then starts without it.
func (n *Node) openRPC(c *config.Config, open rest.Open, damping *socket.Damping) error {
	address, named := c.RPCListen()
	if address == "" {
		return nil
	}
	if !loopbackAddress(address) {
		if !c.HTTP.Insecure {
			return fmt.Errorf("refusing to serve RPC on %s, since its protocol has no TLS: set rpc.listen to a loopback address, or http.insecure = true", address)
		}
		n.logger.Warn("serving RPC without TLS: keys and data are sent in plain text", "listen", address)
	}
	listener, err := n.env.Listen("tcp", address)
	switch {
	case err != nil && named:
		return fmt.Errorf("listen on rpc.listen: %w", err)
	case err != nil:
		n.logger.Warn("RPC is not served: set rpc.listen to another address, or to off", "error", err)
		return nil
	}
	settings := rpc.Config{Service: n.service, Listener: listener, MaxMessageBytes: c.HTTP.MaxBodyBytes, Damping: damping, Logger: n.logger}
	settings.Limits.Descriptors = descriptorShare{n, rpcEighths}
	if open.Everywhere {
		settings.OpenKey = open.Key
	}
	n.rpc = rpc.New(overridden(settings, n.env.Overrides.RPC))
	n.logger.Info("serving RPC", "listen", listener.Addr().String())
	return nil
}

func (n *Node) closeRPC(ctx context.Context) {
	if n.rpc == nil {
		return
	}
	if err := n.rpc.Shutdown(ctx); err != nil {
		n.logger.Warn("the RPC port was not closed", "error", err)
	}
}
