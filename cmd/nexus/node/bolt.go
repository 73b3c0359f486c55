package node

import (
	"context"
	"fmt"
	"net"

	"github.com/hivellm/nexus/api/bolt"
	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/raft/tcp"
)

// listenBolt opens the port for Neo4j's drivers, before the node tells others its address. Configurations from before Bolt do
// not name a port: if the usual one is taken, such a node starts without it.
func (n *Node) listenBolt(c *config.Config) error {
	address, named := c.BoltListen()
	if address == "" {
		return nil
	}
	if c.HTTP.TLSCertFile == "" && !c.HTTP.Insecure && !loopbackAddress(address) {
		return fmt.Errorf("refusing to serve Bolt without TLS on %s: set http.tls_cert_file and http.tls_key_file, or http.insecure = true", address)
	}
	listener, err := n.env.Listen("tcp", address)
	switch {
	case err == nil:
		n.boltListener = listener
	case named:
		return fmt.Errorf("listen on bolt.listen: %w", err)
	default:
		n.logger.Warn("Bolt is not served: set bolt.listen to another address, or to off", "error", err)
	}
	return nil
}

// boltAddress returns the address that clients are told, "" if Bolt is not served.
func (n *Node) boltAddress(c *config.Config) string {
	if n.boltListener == nil {
		return ""
	}
	if c.Bolt.Advertise != "" {
		return c.Bolt.Advertise
	}
	configured, _ := c.BoltListen()
	host, port, err := net.SplitHostPort(tcp.AdvertisedAddress(configured, n.boltListener.Addr()))
	if ip := net.ParseIP(host); err == nil && ip.IsUnspecified() { // clients cannot connect to 0.0.0.0
		for _, known := range []string{c.Peer.Advertise, c.Peer.Listen} {
			reached, _, err := net.SplitHostPort(known)
			if ip := net.ParseIP(reached); err == nil && reached != "" && !ip.IsUnspecified() {
				return net.JoinHostPort(reached, port)
			}
		}
	}
	return net.JoinHostPort(host, port)
}

// openBolt begins to serve Bolt.
func (n *Node) openBolt(c *config.Config, open rest.Open, damping *socket.Damping) error {
	if n.boltListener == nil {
		return nil
	}
	settings := bolt.Config{
		Service: n.service, Listener: n.boltListener, TLS: n.http.TLSConfig(), MaxMessageBytes: int(c.HTTP.MaxBodyBytes), Damping: damping, Logger: n.logger,
	}
	settings.Limits.Descriptors = descriptorShare{n, boltEighths}
	if open.Everywhere {
		settings.OpenKey = open.Key
	}
	n.bolt = bolt.New(overridden(settings, n.env.Overrides.Bolt))
	return nil
}

// closeBolt stops Bolt as closeHTTP stops HTTP.
func (n *Node) closeBolt(ctx context.Context) {
	switch {
	case n.bolt != nil:
		if err := n.bolt.Shutdown(ctx); err != nil {
			n.logger.Warn("the Bolt port was not closed", "error", err)
		}
	case n.boltListener != nil:
		_ = n.boltListener.Close()
	}
}

func loopbackAddress(address string) bool {
	host, _, err := net.SplitHostPort(address)
	ip := net.ParseIP(host)
	return err == nil && (host == "localhost" || ip != nil && ip.IsLoopback())
}
