package config

import (
	"cmp"
	"fmt"
	"net"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// hostPattern matches a DNS name, whose first label may be a wildcard.
var hostPattern = regexp.MustCompile(`^(\*\.)?[A-Za-z0-9_-]+(\.[A-Za-z0-9_-]+)*$`)

func certificateNames(c *Config, text string) error {
	c.Cluster.CertificateNames = nil
	for name := range strings.SplitSeq(text, ",") {
		name = strings.TrimSpace(name)
		if name == "" {
			continue
		}
		if net.ParseIP(name) == nil && !hostPattern.MatchString(name) {
			return fmt.Errorf("invalid name %q: use a host name or an IP address, without a port", name)
		}
		c.Cluster.CertificateNames = append(c.Cluster.CertificateNames, name)
	}
	return nil
}

// PeerAddress returns the address at which other nodes reach this one.
func (c *Config) PeerAddress() string { return cmp.Or(c.Peer.Advertise, c.Peer.Listen) }

// Founder reports whether this node is the one that may create a cluster of nodes with cluster.secrets_dir.
func (c *Config) Founder() bool {
	return c.Cluster.Bootstrap && len(c.Cluster.Peers) > 0 && c.Cluster.Peers[0] == c.PeerAddress()
}

// checkSecretsDir validates cluster.secrets_dir and the settings that need it, and fills in the paths that follow from it.
func (c *Config) checkSecretsDir(where string) error {
	cluster := &c.Cluster
	if cluster.SecretsDir == "" {
		if cluster.StatefulSet != "" || len(cluster.CertificateNames) > 0 {
			return &Error{where, "cluster.statefulset and cluster.certificate_names require cluster.secrets_dir"}
		}
		return nil
	}
	c.Peer.CertFile = cmp.Or(c.Peer.CertFile, filepath.Join(c.DataDir, "node.crt"))
	c.Peer.KeyFile = cmp.Or(c.Peer.KeyFile, filepath.Join(c.DataDir, "node.key"))
	c.Peer.CAFile = cmp.Or(c.Peer.CAFile, filepath.Join(c.DataDir, "ca.crt"))
	c.Gossip.KeyFile = cmp.Or(c.Gossip.KeyFile, filepath.Join(cluster.SecretsDir, "gossip.key"))
	cluster.SecretFile = cmp.Or(cluster.SecretFile, filepath.Join(cluster.SecretsDir, "cluster.secret"))
	inSecrets := func(path string) bool { return filepath.Dir(path) == filepath.Clean(cluster.SecretsDir) }
	_, isPod := PodOrdinal(cluster.StatefulSet, c.PeerAddress())
	switch {
	case cluster.TokenFile != "":
		return &Error{where, "cluster.secrets_dir and cluster.token_file cannot be combined"}
	case slices.ContainsFunc([]string{c.Peer.CertFile, c.Peer.KeyFile, c.Peer.CAFile}, inSecrets):
		return &Error{where, "the node writes peer.cert_file, peer.key_file and peer.ca_file: they must be outside cluster.secrets_dir"}
	case len(cluster.Peers)+len(cluster.Join) == 0:
		return &Error{where, "cluster.secrets_dir requires cluster.peers or cluster.join"}
	case cluster.StatefulSet != "" && !isPod:
		return &Error{where, fmt.Sprintf("cluster.statefulset requires the pod's name in peer.advertise, such as %s-0.SERVICE:15476", cluster.StatefulSet)}
	}
	return nil
}
