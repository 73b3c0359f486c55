package types

// CertificateList is the response to /cluster/certificates.
type CertificateList struct {
	Certificates []Certificate `json:"certificates" doc:"The certificate of each member that answered."`
	Missing      []string      `json:"missing" doc:"Members that did not answer."`
}

// Certificate is a member's certificate.
type Certificate struct {
	ID                 string  `json:"id" doc:"The member's id."`
	Name               string  `json:"name" doc:"The member's name."`
	Certificate        string  `json:"certificate" doc:"PEM."`
	ExpiresAt          *string `json:"expires_at" doc:"When the certificate expires."`
	AuthorityExpiresAt *string `json:"authority_expires_at" doc:"When the authority's certificate on that member expires."`
	Refusal            string  `json:"refusal,omitempty" doc:"Why the node did not take its renewed certificate."`
}

// RenewalRequest is the body of POST /cluster/certificates.
type RenewalRequest struct {
	Authority    string   `json:"authority" doc:"The authority's certificate in PEM."`
	Nodes        []string `json:"nodes" doc:"Ids of nodes."`
	Certificates []string `json:"certificates" doc:"Their certificates in PEM, in the same order."`
}

// InvitationRequest is the body of POST /cluster/invitations.
type InvitationRequest struct {
	TicketSHA256 string `json:"ticket_sha256" doc:"Base64."`
	Sealed       string `json:"sealed" doc:"The new node's files, encrypted with the token, in base64."`
	ValidSeconds int64  `json:"valid_seconds,omitempty" range:"1,86400" doc:"An hour by default, at most a day."`
}

// Invitation is the response to POST /cluster/invitations.
type Invitation struct {
	Peer      string  `json:"peer" doc:"Where the invitation can be claimed."`
	ExpiresAt *string `json:"expires_at" doc:"Until when it can be claimed."`
}

// InvitationSettings is the response to GET /cluster/invitations/settings.
type InvitationSettings struct {
	Node   string `json:"node" doc:"The member whose settings these are; empty if none reports any."`
	Sealed string `json:"sealed" doc:"The settings that must be equal on all nodes, encrypted with the cluster's secret, in base64."`
}
