package rpc

import (
	"cmp"
	"strings"

	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/value"
)

// protocol is the only version of the protocol.
const protocol = 1

// maxCredentialBytes is how much of a credential a session keeps. No valid one is that long.
const maxCredentialBytes = oauth.MaxTokenBytes + 1

func (c *call) hello() error {
	if version, given := c.given(0); given && version.Int() != protocol {
		return apierror.New(apierror.BadRequest, "Version %d of the protocol is not supported, only version %d", version.Int(), protocol)
	}
	return c.answer(fields{"server": value.String("nexus"), "proto": value.Int(protocol)}.value())
}

// auth takes a key, or any name and a key. The session keeps a refused key too: the SDK goes on using its connection, and
// each of its requests then learns the reason, or succeeds if that has passed.
func (c *call) auth() error {
	key, given := c.given(1)
	if !given {
		key = c.arguments[0]
	}
	credential := cmp.Or(strings.TrimSpace(key.Str()), "an empty credential")
	c.session.credential = strings.Clone(credential[:min(len(credential), maxCredentialBytes)])
	c.credential = c.session.credential
	c.session.use("", "")
	if err := c.authenticate(); err != nil {
		return err
	}
	c.session.busy()
	defer c.session.done()
	return c.answer(value.String("OK"))
}

func (c *call) quit() error {
	c.session.stop()
	return c.answer(value.String("OK"))
}

func (c *call) ping() error { return c.answer(value.String("PONG")) }

func (c *call) health() error {
	_, node, version := c.service.Self()
	return c.answer(fields{"status": value.String("ok"), "version": value.String(version), "node": value.String(node)}.value())
}
