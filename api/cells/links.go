package cells

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// The messages between cells are msgpack maps, so that cells of neighbouring releases ignore each other's new fields. Records that
// go into the receiver's log travel as encoded commands.

// methodRelay passes the call of another cell on to the leader.
const methodRelay = "cells.relay"

// callTimeout bounds a call between cells that has no bound of its own.
const callTimeout = 3 * time.Second

// method is a call between cells. Each may be repeated.
type method[In, Out any] struct {
	name string
	// anyNode says that the call does not need the leader. The leader has otherwise applied all that was acknowledged.
	anyNode bool
}

type handler struct {
	anyNode bool
	run     func(ctx context.Context, from tenancy.CellID, request []byte) ([]byte, error)
}

// links makes and serves calls between cells.
type links struct {
	*Config
	link     *Link
	handlers map[string]handler // complete before the link serves
}

// answer is the result of a call, or its refusal.
type answer struct {
	Code   apierror.Code
	Detail string
	Body   []byte
}

type relayed struct {
	From   tenancy.CellID
	Method string
	Body   []byte
}

func newLinks(c *Config, link *Link) *links {
	l := &links{Config: c, link: link, handlers: map[string]handler{}}
	c.Node.HandleCall(methodRelay, tenancy.PermissionPeerForward, l.serveRelayed)
	return l
}

func (m method[In, Out]) serve(l *links, run func(ctx context.Context, from tenancy.CellID, in In) (Out, error)) {
	l.handlers[m.name] = handler{m.anyNode, func(ctx context.Context, from tenancy.CellID, request []byte) ([]byte, error) {
		var in In
		if err := msgpack.Unmarshal(request, &in); err != nil {
			return nil, apierror.New(apierror.BadRequest, "Malformed call %s of another cell: %s", m.name, err)
		}
		out, err := run(ctx, from, in)
		if err != nil {
			return nil, err
		}
		return msgpack.Marshal(&out)
	}}
}

// call calls a cell, which may be this one. Errors are *apierror.Error; NotReady if the cell did not answer.
func (m method[In, Out]) call(ctx context.Context, l *links, to tenancy.CellID, in In) (Out, error) {
	return m.callWithin(ctx, callTimeout, l, to, in)
}

func (m method[In, Out]) callWithin(ctx context.Context, limit time.Duration, l *links, to tenancy.CellID, in In) (out Out, err error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	encoded, err := msgpack.Marshal(&in)
	if err != nil {
		return out, l.Explainer.Explain(err)
	}
	if to == l.cells().Self {
		encoded = l.serveCell(ctx, to, m.name, encoded)
	} else if encoded, err = l.link.Call(ctx, to, m.name, encoded); err != nil {
		return out, apierror.New(apierror.NotReady, "Cell %s does not answer", l.nameOf(to)).Because(err)
	}
	return out, decodeAnswer(encoded, &out)
}

func decodeAnswer(encoded []byte, out any) error {
	var a answer
	err := msgpack.Unmarshal(encoded, &a)
	if err == nil && a.Code != "" {
		return &apierror.Error{Code: a.Code, Detail: a.Detail}
	}
	if err == nil {
		err = msgpack.Unmarshal(a.Body, out)
	}
	if err != nil {
		return apierror.New(apierror.NotReady, "The answer of another cell is incomplete").Because(err)
	}
	return nil
}

func (c *Config) encodeAnswer(body []byte, err error) []byte {
	a := answer{Body: body}
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		a = answer{Code: apierror.NotReady, Detail: "The cell did not finish the call in time"}
	} else if err != nil {
		refused := c.Explainer.Explain(err)
		a = answer{Code: refused.Code, Detail: refused.Detail}
	}
	encoded, _ := msgpack.Marshal(&a) // it has only texts and bytes
	return encoded
}

// transient reports whether a call that failed may succeed if it is repeated.
func transient(err error) bool {
	refused, ok := errors.AsType[*apierror.Error](err)
	return !ok || refused.Traits().Status >= 500 || refused.Code == apierror.UnknownOutcome
}

func errUnknownCall(name string) error {
	return apierror.New(apierror.NotFound, "This cell's release does not know the call %q: upgrade it", name)
}

// serveCell implements LinkHandler.
func (l *links) serveCell(ctx context.Context, from tenancy.CellID, name string, request []byte) []byte {
	h, known := l.handlers[name]
	if !known {
		return l.encodeAnswer(nil, errUnknownCall(name))
	}
	if !l.Machine.Raised() {
		return l.encodeAnswer(nil, fsm.ErrNotRaised)
	}
	if cell, known := l.cells().Cell(from); known && cell.State == tenancy.CellRemoved && name != heartbeat.name {
		return l.encodeAnswer(nil, apierror.New(apierror.Conflict, "Cell %s was removed from the service", cell.Name))
	}
	if h.anyNode {
		return l.encodeAnswer(h.run(ctx, from, request))
	}
	encoded, err := leader.Do(ctx, l.Leader, func(term uint64) ([]byte, error) {
		return l.runAsLeader(ctx, term, h, from, request)
	}, func(node string, _ uint64) ([]byte, error) {
		relay, err := msgpack.Marshal(&relayed{from, name, request})
		if err != nil {
			return nil, err
		}
		encoded, err := l.Node.Call(ctx, node, methodRelay, relay)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", leader.ErrNotTaken, err) // every call may be repeated
		}
		return encoded, nil
	})
	if err != nil {
		return l.encodeAnswer(nil, err)
	}
	return encoded
}

func (l *links) runAsLeader(ctx context.Context, term uint64, h handler, from tenancy.CellID, request []byte) ([]byte, error) {
	index, err := l.Leader.Confirm(ctx, term)
	if err == nil {
		err = l.Node.WaitApplied(ctx, index)
	}
	if err != nil {
		return nil, err
	}
	body, err := h.run(ctx, from, request)
	if errors.Is(err, leader.ErrNotTaken) {
		return nil, err
	}
	return l.encodeAnswer(body, err), nil
}

func (l *links) serveRelayed(ctx context.Context, _ string, encoded []byte) ([]byte, error) {
	var call relayed
	err := msgpack.Unmarshal(encoded, &call)
	h, known := l.handlers[call.Method]
	if err != nil || !known {
		return nil, peer.Refuse(peer.CodeRefused, "malformed or unknown call of another cell")
	}
	term := l.Leader.Term()
	if term == 0 || !l.Machine.Raised() {
		return nil, leader.NotHere("this node is not the leader")
	}
	if encoded, err = l.runAsLeader(ctx, term, h, call.From, call.Body); err != nil {
		return nil, leader.NotHere("%v", err)
	}
	return encoded, nil
}

// packed is an encoded command within a message.
type packed[C command.Command] []byte

func pack[C command.Command](c C) (packed[C], error) { return command.Encode(c) }

func (p packed[C]) unpack() (c C, err error) {
	decoded, err := command.Decode(p)
	c, ok := decoded.(C)
	if !ok {
		return c, apierror.New(apierror.BadRequest, "Another cell has sent a command that this one cannot read: are their releases too far apart? (%v)", err)
	}
	return c, nil
}
