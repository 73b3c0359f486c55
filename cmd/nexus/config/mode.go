package config

import (
	"net"
	"strconv"
)

// setStandaloneDefaults sets the defaults that only a standalone node has.
func (c *Config) setStandaloneDefaults() {
	if c.HTTP.Listen == "" {
		c.HTTP.Listen = DefaultStandaloneListen
	}
	if c.Node.Name == "" {
		c.Node.Name = DefaultStandaloneName
	}
}

// checkCluster validates the settings of a node of a cluster.
func (c *Config) checkCluster(where string) error {
	if err := c.checkSecretsDir(where); err != nil {
		return err
	}
	missing := func(key string) error { return &Error{where, key + " is required"} }
	switch {
	case c.Peer.Listen == "":
		return missing("peer.listen")
	case c.Peer.CertFile == "" || c.Peer.KeyFile == "" || c.Peer.CAFile == "":
		return &Error{where, "peer.cert_file, peer.key_file and peer.ca_file are required"}
	case c.Cluster.SecretFile == "":
		return missing("cluster.secret_file")
	case c.Gossip.Listen != "" && c.Gossip.KeyFile == "":
		return missing("gossip.key_file")
	case c.Cluster.Bootstrap && len(c.Cluster.Peers) == 0:
		return &Error{where, "cluster.bootstrap requires cluster.peers: the peer addresses of all nodes, including this one"}
	case !c.AuthRequired:
		return &Error{where, "auth.required = false is only allowed in standalone mode"}
	}
	return nil
}

// checkStandalone validates the settings of a standalone node. Without authentication it may only listen on loopback.
func (c *Config) checkStandalone(where string) error {
	host, _, err := net.SplitHostPort(c.HTTP.Listen)
	ip := net.ParseIP(host)
	loopback := err == nil && (host == "localhost" || ip != nil && ip.IsLoopback())
	switch {
	case c.Peer != (Peer{}) || c.Gossip != (Gossip{}) || c.Cluster.Bootstrap || len(c.Cluster.Peers)+len(c.Cluster.Join) > 0 || c.Cluster.SecretFile != "",
		c.Cluster.SecretsDir != "" || c.Cluster.StatefulSet != "" || len(c.Cluster.CertificateNames) > 0:
		return &Error{where, `mode = "standalone" does not allow settings of peer, gossip or cluster`}
	case c.HiveHub.URL != "":
		return &Error{where, `mode = "standalone" does not allow hivehub.url`}
	case !c.AuthRequired && !loopback:
		return &Error{where, "http.listen = " + strconv.Quote(c.HTTP.Listen) + " is not a loopback address: remove auth.required = false, or listen on loopback"}
	}
	return nil
}

// Standalone returns the default configuration of a standalone node with its data in dir.
func Standalone(dir string) *Config {
	c := defaults()
	c.Mode = ModeStandalone
	c.DataDir = dir
	c.setStandaloneDefaults()
	return c
}
