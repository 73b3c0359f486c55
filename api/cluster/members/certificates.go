package members

import (
	"context"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// methodCertificate asks a node for its certificate, and brings it a renewed one.
const methodCertificate = "api.certificate"

// Renewal holds certificates in PEM. The zero value renews nothing.
type Renewal struct {
	Authority string
	// Certificates are those of the nodes, by id.
	Certificates map[string]string
}

// Certificate is what a node uses.
type Certificate struct {
	NodeID, Name, PEM         string
	Expires, AuthorityExpires time.Time
	// Refusal is why the node did not take its renewed certificate.
	Refusal string
}

// Certificates gives each member its part of a renewal, and returns what all use then. missing names those that did not answer.
// Errors are *apierror.Error.
func (g *Group) Certificates(ctx context.Context, p tenancy.Principal, renewal Renewal) (list []Certificate, missing []string, err error) {
	permission := tenancy.PermissionClusterRead
	if len(renewal.Certificates) > 0 {
		permission = tenancy.PermissionClusterWrite
	}
	if err := g.config.Gate.Allow(p, permission); err != nil {
		return nil, nil, err
	}
	if g.config.Node.Self().Peer == "" {
		return nil, nil, apierror.New(apierror.Conflict, "A standalone node has no certificates")
	}
	request, err := peer.Marshal(&renewal)
	if err != nil {
		return nil, nil, g.config.Gate.Explain(err)
	}
	list, missing = Everyone(ctx, g.config.Node, methodCertificate, request, func(context.Context) (Certificate, error) { return g.renew(renewal), nil })
	return list, missing, nil
}

func (g *Group) serveCertificate(_ context.Context, _ string, request []byte) ([]byte, error) {
	var renewal Renewal
	if err := peer.Unmarshal(request, &renewal); err != nil {
		return nil, peer.Refuse(peer.CodeRefused, "malformed renewal: %v", err)
	}
	own := g.renew(renewal)
	return peer.Marshal(&own)
}

// renew takes this node's part of a renewal. The authority's signature counts, not who brought it.
func (g *Group) renew(renewal Renewal) Certificate {
	self := g.config.Node.Self()
	identity := g.config.Node.Identity()
	own := Certificate{NodeID: self.ID, Name: self.Name}
	if renewed, found := renewal.Certificates[self.ID]; found {
		err := identity.CheckRenewal([]byte(renewed), []byte(renewal.Authority))
		if err == nil {
			err = g.config.Renew([]byte(renewed), []byte(renewal.Authority))
		}
		if err != nil {
			own.Refusal = err.Error()
		}
	}
	own.PEM = string(identity.CertificatePEM())
	own.Expires, own.AuthorityExpires = identity.Expiry()
	return own
}

// Invite holds an invitation on this node, and returns the address at which it can be claimed. Errors are *apierror.Error.
func (g *Group) Invite(p tenancy.Principal, invitation peer.Invitation) (string, error) {
	if err := g.config.Gate.Allow(p, tenancy.PermissionClusterWrite); err != nil {
		return "", err
	}
	invitation.Claimed = func(by string) {
		g.config.Logger.Info("invitation claimed", "remote", by)
		g.config.Record(audit.Record{Function: tenancy.PermissionPeerJoin.Name(), KeyID: p.KeyID(), Outcome: audit.OK, Object: by, Rows: -1})
	}
	if err := g.config.Node.Invite(invitation); err != nil {
		return "", apierror.New(apierror.Conflict, "The invitation was not accepted: %s", err)
	}
	return g.config.Node.Self().Peer, nil
}
