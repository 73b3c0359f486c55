package rpc

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/tagged"
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// operationTimeout limits all requests but queries, which have their tenant's limit.
	operationTimeout = 30 * time.Second
	// decodedBytes is the memory of a decoded value, without its text.
	decodedBytes = 96
)

// call is one request, from its arrival to its record.
type call struct {
	session *session
	service *api.Service
	id      uint32
	name    string
	verb    verb
	size    int
	body    []byte // the encoded arguments
	err     error  // why it must not run
	// routed says that the call finds its cell, and is authenticated there. answered says that another cell has filled out.
	routed, answered bool

	context    context.Context
	credential string
	database   string
	arguments  []value.Value
	load       *running.Load
	charge     admission.Charge
	out        tagged.Writer
	reserved   int // bytes of out that load accounts for

	lifecycle lifecycle.Request
}

// authenticate gives the call the principal of the session's key. It is for the session's goroutine.
func (c *call) authenticate() error { return c.admitAs(c.session.authenticate()) }

func (c *call) admitAs(principal tenancy.Principal, err error) error {
	if err != nil {
		c.lifecycle.RejectCredential(c.credential)
		return err
	}
	if principal.IsZero() { // another cell records it
		return nil
	}
	c.lifecycle.Principal = principal
	c.lifecycle.Permission = c.verb.permission
	if c.load == nil {
		c.load = c.service.Load(c.session.context, principal)
	} else {
		c.load.Identify(principal)
	}
	return nil
}

// run answers and records the request.
func (c *call) run() {
	if c.routed {
		defer c.route().Leave()
	}
	if !c.answered {
		c.respond()
	}
	if len(c.out.Bytes) > uncountedBytes {
		c.load.Waits(func() { go c.session.close() })
	}
	c.session.write(c.out.Bytes)
	c.finish()
}

// refuse answers and records a request that has not run.
func (c *call) refuse(err error) {
	c.err, c.routed = err, false
	c.run()
}

// respond runs the request, unless it has an error already, and writes the response into out.
func (c *call) respond() {
	c.out.Bytes = make([]byte, prefixBytes, 1<<10)
	c.out.Ok(c.id)
	if c.err == nil {
		c.err = c.admit()
	}
	if c.err != nil {
		c.lifecycle.Err = c.refusalOf(c.err)
		c.out.Bytes = make([]byte, prefixBytes, 1<<10) // what was refused must not stay while the error waits for the client
		c.out.Err(c.id, messageOf(c.lifecycle.Err))
	}
}

func (c *call) finish() {
	c.load.Release()
	c.service.Pipeline().CountTraffic(c.lifecycle.Principal, admission.Traffic{BytesIn: uint64(c.size), BytesOut: uint64(len(c.out.Bytes))})
	c.lifecycle.Finish()
}

// admit passes the gate, reads the arguments and calls the verb's handler.
func (c *call) admit() (err error) {
	defer func() {
		if thrown := recover(); thrown != nil {
			err = fmt.Errorf("panic in an RPC request: %v\n%s", thrown, debug.Stack())
		}
	}()
	c.context = c.lifecycle.Trace(c.session.grace)
	if !c.verb.long {
		var cancel context.CancelFunc
		c.context, cancel = context.WithTimeout(c.context, operationTimeout)
		defer cancel()
	}
	if c.verb.needsKey() {
		leave, err := c.lifecycle.Admit(c.context)
		if err != nil {
			return err
		}
		defer leave()
	}
	if c.verb.handle == nil {
		return apierror.New(apierror.NotFound, "The command %q is not supported", c.name)
	}
	if c.verb.needsKey() && !c.verb.filtered {
		if err := c.lifecycle.Principal.CheckUnrestricted(c.name); err != nil {
			return c.service.Explain(err)
		}
	}
	if err = c.load.HoldToDecode(c.body); err == nil {
		c.arguments, err = tagged.ReadArguments(c.body, c.decoded)
	}
	c.load.Yield()
	if err != nil {
		return err
	}
	if !c.verb.takes(c.arguments) {
		return apierror.New(apierror.BadRequest, "The command is written as %s", c.verb.usage(c.name))
	}
	return c.verb.handle(c)
}

// decoded counts the memory and the time of another value.LookEvery values.
func (c *call) decoded() error {
	if err := c.load.Grow(value.LookEvery * decodedBytes); err != nil {
		return err
	}
	return c.load.Pace()
}

func (c *call) refusalOf(err error) *apierror.Error {
	if errors.Is(err, tagged.ErrMalformed) || errors.Is(err, value.ErrJSON) {
		return apierror.New(apierror.BadRequest, "%s", apierror.Sentence(err.Error()))
	}
	return c.service.Explain(err)
}

// messageOf returns an error as the protocol has it: one text. It begins with the code.
func messageOf(e *apierror.Error) string {
	message := e.Error()
	if e.Position != nil {
		message += fmt.Sprintf(" (line %d, column %d)", e.Position.Line, e.Position.Column)
	}
	if e.Hint != "" {
		message += "; " + e.Hint
	}
	if wait := e.RetryAfter(); wait > 0 {
		message += fmt.Sprintf("; retry after %d s", wait/time.Second)
	}
	return message
}
