package bolt

import (
	"errors"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/codec/packstream"
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// ServerAgent is the name and version that clients see. Drivers insist on the name, and clients choose the syntax of their
// queries by the version.
const ServerAgent = "Neo4j/5.26.0"

// hello is HELLO. Before Bolt 5.1 it has the credentials too.
func (s *session) hello(f []value.Value) error {
	e := extraOf(f[0])
	s.filter = notificationFilterOf(&e)
	for _, patch := range e.texts("patch_bolt") {
		s.utc = s.utc || patch == "utc" && s.version.atLeast(4, 3)
	}
	if e.err != nil {
		return e.err
	}
	s.stage = greeted
	if !s.version.atLeast(5, 1) {
		if err := s.login(e); err != nil {
			return err
		}
	}
	answer := &fields{}
	hints := &fields{}
	answer.text("server", ServerAgent)
	answer.text("connection_id", s.id)
	hints.int("connection.recv_timeout_seconds", int64(receiveTimeout/time.Second))
	hints.bool("telemetry.enabled", false)
	answer.key("hints")
	answer.bytes = hints.appendTo(answer.bytes)
	if s.utc && s.version.major == 4 {
		answer.key("patch_bolt")
		answer.bytes = packstream.AppendString(packstream.AppendListSize(answer.bytes, 1), "utc")
	}
	return s.succeed(answer)
}

func (s *session) logon(f []value.Value) error {
	if err := s.login(extraOf(f[0])); err != nil {
		return err
	}
	return s.succeed(&fields{})
}

func (s *session) logoff([]value.Value) error {
	s.results.drop()
	if s.upstream != nil && s.upstream.release(s.context) {
		s.server.spares.put(s.upstream.link)
		s.upstream = nil
	}
	s.dropUpstream()
	s.countTraffic()
	s.stage = greeted
	s.parsed = tenancy.Credential{}
	s.principal = tenancy.Principal{}
	s.credential = ""
	s.in.admitted(nil, socket.MaxLoginMessage, nil)
	s.tenant = tenancy.ID{}
	s.client.LoggedOut()
	return s.succeed(&fields{})
}

// login checks the credentials. After a refusal the connection ends.
func (s *session) login(e extra) error {
	credential, err := s.credentialOf(&e)
	if err != nil {
		return err
	}
	return s.loginWith(credential)
}

// loginWith has a credential checked in the cell of its tenant.
func (s *session) loginWith(credential string) error {
	request := s.server.config.Service.Pipeline().Begin(lifecycle.Bolt, s.id)
	pass, err := s.enter(cells.Request{Credential: credential, Urgent: true}, credential)
	if _, moved := errors.AsType[movedError](err); moved {
		return err
	} else if err != nil {
		return &brokenError{failureOf(err)}
	}
	defer pass.Leave()
	principal := tenancy.Principal{}
	tenant := pass.Tenant
	if !pass.Elsewhere {
		principal, err = s.server.config.Service.Authenticate(credential)
		tenant = principal.Tenant()
	}
	if err != nil {
		request.RejectCredential(credential)
		request.Err = recordedError(err)
		request.Audit()
		s.client.Damp(s.server.config.Damping, credential, err)
		return &brokenError{failureOf(err)}
	}
	if err := s.client.LoggedInAs(tenant); err != nil {
		return &brokenError{failureOf(err)}
	}
	// not the white space around it
	credential = strings.Clone(credential)
	s.usage.active = true
	s.stage = ready
	s.credential = credential
	s.parsed = tenancy.ParseCredential(credential)
	s.principal = principal
	s.tenant = tenant
	most := s.server.config.MaxMessageBytes
	s.in.admitted(s.newLoad, most, func() admission.SizeLimit { return s.server.config.Service.MessageLimit(tenant, int64(most)) })
	return nil
}

// credentialOf returns the API key or the access token. Its owner may have any name.
func (s *session) credentialOf(e *extra) (string, error) {
	scheme := e.text("scheme")
	key := strings.TrimSpace(e.text("credentials"))
	switch {
	case e.err != nil:
		return "", e.err
	case (scheme == "basic" || scheme == "bearer") && key != "":
		return key, nil
	case scheme == "none" || scheme == "" || key == "":
		return s.openKey(), nil
	}
	return "", broken(codeUnauthorized, "The scheme %q is not supported: use basic, with any name and an API key as the password, or bearer", scheme)
}

// openKey returns the key for a client without one, "" if it must have one. Pages in a browser get none.
func (s *session) openKey() string {
	key := s.server.config.OpenKey
	if _, page := s.conn.(browserConn); key.IsZero() || page || !s.client.Local() {
		return ""
	}
	return key.Reveal()
}

// renew checks the session's key again, since it may have been revoked or have lost permissions.
func (s *session) renew() error {
	principal, err := s.reauthenticate()
	if refused, ok := errors.AsType[*apierror.Error](err); ok && refused.Code == apierror.InvalidToken {
		if errors.Is(err, oauth.ErrExpired) {
			return err
		}
		return errAuthExpired
	}
	s.principal = principal
	s.current.Principal = principal
	s.usage.active = err == nil
	return err
}

func (s *session) reauthenticate() (tenancy.Principal, error) {
	if _, own := s.parsed.Key(); own {
		return s.server.config.Service.Reauthenticate(s.parsed)
	}
	return s.server.config.Service.Authenticate(s.credential) // an access token, or a key that HiveHub generated
}
