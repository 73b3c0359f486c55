package rest

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"time"

	"github.com/hivellm/nexus/api/members"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/raft/peer"
)

type certificateList struct {
	Certificates []certificateRow `json:"certificates"`
	Missing      []string         `json:"missing" doc:"Members that did not answer."`
}

type certificateRow struct {
	ID                 string  `json:"id"`
	Name               string  `json:"name"`
	Certificate        string  `json:"certificate" doc:"PEM."`
	ExpiresAt          *string `json:"expires_at"`
	AuthorityExpiresAt *string `json:"authority_expires_at"`
	Refusal            string  `json:"refusal,omitempty" doc:"Why the node did not take its renewed certificate."`
}

type renewalRequest struct {
	Authority    string   `json:"authority" doc:"The authority's certificate in PEM."`
	Nodes        []string `json:"nodes" doc:"Ids of nodes."`
	Certificates []string `json:"certificates" doc:"Their certificates in PEM, in the same order."`
}

func (s *Server) listCertificates(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	return s.answerCertificates(c, members.Renewal{})
}

func (s *Server) renewCertificates(c *call) error {
	renewal := members.Renewal{Certificates: map[string]string{}}
	err := c.fields(func(o *body.Object) {
		renewal.Authority = o.RequiredText("authority")
		nodes, certificates := o.Texts("nodes"), o.Texts("certificates")
		if nodes == nil || certificates == nil || len(*nodes) != len(*certificates) {
			o.Refuse("certificates", "must have one certificate for each of nodes")
			return
		}
		for i, id := range *nodes {
			renewal.Certificates[id] = (*certificates)[i]
		}
	})
	if err != nil {
		return err
	}
	return s.answerCertificates(c, renewal)
}

func (s *Server) answerCertificates(c *call, renewal members.Renewal) error {
	found, missing, err := s.service.Certificates(c.context, c.principal, renewal)
	if err != nil {
		return err
	}
	list := certificateList{Certificates: []certificateRow{}, Missing: append([]string{}, missing...)}
	for _, f := range found {
		list.Certificates = append(list.Certificates, certificateRow{
			ID: f.NodeID, Name: f.Name, Certificate: f.PEM, Refusal: f.Refusal,
			ExpiresAt: timestamp(f.Expires.UnixMilli()), AuthorityExpiresAt: timestamp(f.AuthorityExpires.UnixMilli()),
		})
	}
	return c.answer(http.StatusOK, list)
}

type invitationRequest struct {
	TicketSHA256 string `json:"ticket_sha256" doc:"Base64."`
	Sealed       string `json:"sealed" doc:"The new node's files, encrypted with the token, in base64."`
	ValidSeconds int64  `json:"valid_seconds,omitempty" doc:"An hour by default, at most a day."`
}

type invitationRow struct {
	Peer      string  `json:"peer" doc:"Where the invitation can be claimed."`
	ExpiresAt *string `json:"expires_at"`
}

func (s *Server) invite(c *call) error {
	var invitation peer.Invitation
	err := c.fields(func(o *body.Object) {
		encodedHash, sealed := o.RequiredText("ticket_sha256"), o.RequiredText("sealed")
		invitation.Expires = time.Now().Add(cmp.Or(time.Duration(o.Integer("valid_seconds", 1, 24*60*60))*time.Second, time.Hour))
		hash, err := base64.StdEncoding.DecodeString(encodedHash)
		if copy(invitation.TicketHash[:], hash); err != nil || len(hash) != sha256.Size {
			o.Refuse("ticket_sha256", "must be %d bytes in base64", sha256.Size)
		}
		if invitation.Sealed, err = base64.StdEncoding.DecodeString(sealed); err != nil {
			o.Refuse("sealed", "must be base64")
		}
	})
	if err != nil {
		return err
	}
	address, err := s.service.Invite(c.principal, invitation)
	if err != nil {
		return err
	}
	return c.answer(http.StatusCreated, invitationRow{Peer: address, ExpiresAt: timestamp(invitation.Expires.UnixMilli())})
}

type invitationSettingsRow struct {
	Node   string `json:"node" doc:"The member whose settings these are; empty if none reports any."`
	Sealed string `json:"sealed" doc:"The settings that must be equal on all nodes, encrypted with the cluster's secret, in base64."`
}

func (s *Server) invitationSettings(c *call) error {
	found, err := s.service.InvitationSettings(c.context, c.principal)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, invitationSettingsRow{Node: found.Name, Sealed: base64.StdEncoding.EncodeToString(found.Settings.Sealed)})
}
