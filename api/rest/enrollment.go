package rest

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"time"

	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/raft/peer"
)

func (h memberHandlers) listCertificates(c *call) error {
	return h.answerCertificates(c, members.Renewal{})
}

func (h memberHandlers) renewCertificates(c *call) error {
	renewal := members.Renewal{Certificates: map[string]string{}}
	err := c.fields(func(o *body.Object) {
		var request types.RenewalRequest
		o.Decode(&request)
		if request.Nodes == nil || request.Certificates == nil || len(request.Nodes) != len(request.Certificates) {
			o.Refuse("certificates", "must have one certificate for each of nodes")
			return
		}
		renewal.Authority = request.Authority
		for i, id := range request.Nodes {
			renewal.Certificates[id] = request.Certificates[i]
		}
	})
	if err != nil {
		return err
	}
	return h.answerCertificates(c, renewal)
}

func (h memberHandlers) answerCertificates(c *call, renewal members.Renewal) error {
	found, missing, err := h.group.Certificates(c.context, c.principal, renewal)
	if err != nil {
		return err
	}
	list := types.CertificateList{Certificates: []types.Certificate{}, Missing: append([]string{}, missing...)}
	for _, f := range found {
		list.Certificates = append(list.Certificates, types.Certificate{
			ID: f.NodeID, Name: f.Name, Certificate: f.PEM, Refusal: f.Refusal,
			ExpiresAt: timestamp(f.Expires.UnixMilli()), AuthorityExpiresAt: timestamp(f.AuthorityExpires.UnixMilli()),
		})
	}
	return c.answer(http.StatusOK, list)
}

func (h memberHandlers) invite(c *call) error {
	var invitation peer.Invitation
	err := c.fields(func(o *body.Object) {
		var request types.InvitationRequest
		o.Decode(&request)
		invitation.Expires = time.Now().Add(cmp.Or(time.Duration(request.ValidSeconds)*time.Second, time.Hour))
		hash, err := base64.StdEncoding.DecodeString(request.TicketSHA256)
		copy(invitation.TicketHash[:], hash)
		if err != nil || len(hash) != sha256.Size {
			o.Refuse("ticket_sha256", "must be %d bytes in base64", sha256.Size)
		}
		if invitation.Sealed, err = base64.StdEncoding.DecodeString(request.Sealed); err != nil {
			o.Refuse("sealed", "must be base64")
		}
	})
	if err != nil {
		return err
	}
	address, err := h.group.Invite(c.principal, invitation)
	if err != nil {
		return err
	}
	return c.answer(http.StatusCreated, types.Invitation{Peer: address, ExpiresAt: timestamp(invitation.Expires.UnixMilli())})
}

func (h memberHandlers) invitationSettings(c *call) error {
	found, err := h.group.InvitationSettings(c.context, c.principal)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, types.InvitationSettings{Node: found.Name, Sealed: base64.StdEncoding.EncodeToString(found.Settings.Sealed)})
}
