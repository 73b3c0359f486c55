package apitest

import (
	"context"
	"testing"

	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/raft/peer"
)

// Ghost adds a learner that dies at once, and returns its id: a member that never answers.
func (c *Cluster) Ghost(t testing.TB) string {
	t.Helper()
	id := randomID()
	leader := c.Leader(t)
	authority, err := provision.LoadAuthority(c.dir)
	certificate, key, err := must(t, authority, err).Issue(id, []string{"127.0.0.1"})
	if err != nil {
		t.Fatal(err)
	}
	identity, err := peer.NewIdentity(certificate, key, authority.CertificatePEM())
	if err != nil {
		t.Fatal(err)
	}
	client := peer.NewClient(peer.ClientConfig{Identity: identity, Dial: c.options.Network.dial()})
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), Patience)
	defer cancel()
	if _, _, err := client.CallAddress(ctx, leader.Raft.Self().Peer, "member.join", []byte(c.options.Network.address(t, c.Links.addNode().PeerPort))); err != nil {
		t.Fatal(err)
	}
	return id
}
