package client

import (
	"context"
	"net/http"
	"net/url"

	"github.com/hivellm/nexus/api/types"
)

// Cluster inspects and manages the cluster's members, and needs an operator key. A node is given by its id or its unique
// name. Changes are not retried after a lost response, as with [Admin].
type Cluster struct{ client *Client }

// Cluster returns the operator's routes for the cluster.
func (c *Client) Cluster() Cluster { return Cluster{c} }

func memberPath(node string) string { return "/cluster/members/" + url.PathEscape(node) }

// Status returns the cluster's condition, its leader and its members.
func (c Cluster) Status(ctx context.Context) (types.Cluster, error) {
	return get[types.Cluster](ctx, c.client, "/cluster/status")
}

// Diagnose runs the checks of "nexus doctor".
func (c Cluster) Diagnose(ctx context.Context) (types.Diagnosis, error) {
	return get[types.Diagnosis](ctx, c.client, "/cluster/doctor")
}

// Debug returns the settings, the recent log and the profiles of the node that responds.
func (c Cluster) Debug(ctx context.Context) (types.Debug, error) {
	return get[types.Debug](ctx, c.client, "/cluster/debug")
}

// TransferLeadership moves leadership to a node, or with "" to one that the cluster chooses.
func (c Cluster) TransferLeadership(ctx context.Context, node string) error {
	_, err := post[types.Leader](ctx, c.client, "/cluster/leader", types.LeaderRequest{Node: node})
	return err
}

// Drain begins the graceful removal of a running node.
func (c Cluster) Drain(ctx context.Context, node string) (types.Drain, error) {
	return post[types.Drain](ctx, c.client, memberPath(node)+"/drain", nil)
}

// DrainStatus returns the progress of a drain.
func (c Cluster) DrainStatus(ctx context.Context, node string) (types.Drain, error) {
	return get[types.Drain](ctx, c.client, memberPath(node)+"/drain")
}

// CancelDrain cancels a drain; the node stays a member.
func (c Cluster) CancelDrain(ctx context.Context, node string) (types.Drain, error) {
	return doJSON[types.Drain](ctx, c.client, Request{Method: http.MethodDelete, Path: memberPath(node) + "/drain"}, nil)
}

// RemoveMember permanently removes a dead node.
func (c Cluster) RemoveMember(ctx context.Context, node string) (types.Drain, error) {
	return doJSON[types.Drain](ctx, c.client, Request{Method: http.MethodDelete, Path: memberPath(node)}, nil)
}

// Limits returns the limits that apply to all tenants.
func (c Cluster) Limits(ctx context.Context) (types.ClusterLimits, error) {
	return get[types.ClusterLimits](ctx, c.client, "/cluster/limits")
}

// SetLimits changes the limits that apply to all tenants.
func (c Cluster) SetLimits(ctx context.Context, limits types.ClusterLimits) (types.ClusterLimits, error) {
	return doJSON[types.ClusterLimits](ctx, c.client, Request{Method: http.MethodPatch, Path: "/cluster/limits"}, limits)
}

// ResumeExpiry ends the cluster's pause of expiry.
func (c Cluster) ResumeExpiry(ctx context.Context) (types.ExpiryResumption, error) {
	return post[types.ExpiryResumption](ctx, c.client, "/cluster/expiry/resume", nil)
}

// RepairTime sets the cluster's time to what the clocks of a majority of the voters show.
func (c Cluster) RepairTime(ctx context.Context) (types.TimeRepair, error) {
	return post[types.TimeRepair](ctx, c.client, "/cluster/time", nil)
}

// FinalizeUpgrade raises the feature level to what all members support. A downgrade is then no longer possible.
func (c Cluster) FinalizeUpgrade(ctx context.Context) (types.Upgrade, error) {
	return post[types.Upgrade](ctx, c.client, "/cluster/upgrade", nil)
}

// Certificates lists the certificates of the members.
func (c Cluster) Certificates(ctx context.Context) (types.CertificateList, error) {
	return get[types.CertificateList](ctx, c.client, "/cluster/certificates")
}

// RenewCertificates installs renewed certificates, and returns those that the members use afterwards.
func (c Cluster) RenewCertificates(ctx context.Context, request types.RenewalRequest) (types.CertificateList, error) {
	return post[types.CertificateList](ctx, c.client, "/cluster/certificates", request)
}

// Invite stores the encrypted files of a new node until its token claims them.
func (c Cluster) Invite(ctx context.Context, request types.InvitationRequest) (types.Invitation, error) {
	return post[types.Invitation](ctx, c.client, "/cluster/invitations", request)
}

// InvitationSettings returns the encrypted settings that must be equal on all nodes.
func (c Cluster) InvitationSettings(ctx context.Context) (types.InvitationSettings, error) {
	return get[types.InvitationSettings](ctx, c.client, "/cluster/invitations/settings")
}

// Erasure tells how far the nodes have removed deleted data from their disks.
func (c Cluster) Erasure(ctx context.Context) (types.Erasure, error) {
	return get[types.Erasure](ctx, c.client, "/cluster/erasure")
}

// Erase makes the nodes begin that now. Repeat it with the index of its result until that is done.
func (c Cluster) Erase(ctx context.Context, request types.ErasureRequest) (types.Erasure, error) {
	return doJSON[types.Erasure](ctx, c.client, Request{Method: http.MethodPost, Path: "/cluster/erasure"}, request)
}
