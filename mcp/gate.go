package mcp

import (
	"context"
	"fmt"
	"runtime/debug"
	"slices"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/tenancy"
)

// gate wraps all methods. A caller lists and calls only what its permissions allow; anything else looks as if it did not
// exist, unless a further OAuth scope would allow it.
func (d *Handler) gate(next mcp.MethodHandler) mcp.MethodHandler {
	return func(ctx context.Context, method string, request mcp.Request) (answer mcp.Result, err error) {
		c, err := callerOf(ctx)
		if err != nil {
			return nil, err
		}
		c.decoded()
		defer func() {
			if thrown := recover(); thrown != nil {
				d.logger.Error("panic in a tool", "method", method, "panic", thrown, "stack", string(debug.Stack()))
				c.Report.Refused = apierror.New(apierror.Internal, "%s", apierror.InternalDetail)
				answer = nil
				err = &jsonrpc.Error{Code: jsonrpc.CodeInternalError, Message: "internal error"}
			}
		}()
		if err := d.refuseUnknown(c, request); err != nil {
			return nil, err
		}
		answer, err = next(ctx, method, request)
		if err != nil {
			return nil, err
		}
		d.hide(c, answer)
		return answer, nil
	}
}

// notGranted goes into the audit log. The caller is told that the item does not exist.
var notGranted = apierror.New(apierror.FunctionNotAllowed, "not permitted, or unknown")

// Kinds of items that a caller can name.
const (
	toolItem     = "tool"
	resourceItem = "resource"
	promptItem   = "prompt"
)

// granted returns the function that an item needs, and whether the caller may know about the item.
func granted(p tenancy.Principal, what, name string) (f tenancy.Permission, may bool) {
	switch what {
	case toolItem:
		if t, found := lookup(name); found {
			return t.permission, t.may(p)
		}
	case resourceItem:
		if r, found := lookupResource(name); found {
			return r.permission, p.Allows(r.permission)
		}
	case promptItem:
		if name == cypherPrompt.Name {
			return cypherPromptPermission, p.Allows(cypherPromptPermission)
		}
	}
	return f, false
}

// refuseUnknown returns an error for an item that does not exist for the caller.
func (d *Handler) refuseUnknown(c caller, request mcp.Request) error {
	var what, name string
	switch r := request.(type) {
	case *mcp.CallToolRequest:
		what, name = toolItem, r.Params.Name
	case *mcp.ReadResourceRequest:
		what, name = resourceItem, r.Params.URI
	case *mcp.GetPromptRequest:
		what, name = promptItem, r.Params.Name
	default:
		return nil
	}
	f, may := d.granted(c.Principal, what, name)
	c.Report.Permission = f
	if may && !c.outsideScope(what, name) {
		return nil
	}
	c.Report.Refused = notGranted
	if !c.outsideScope(what, name) && api.OAuthLacksScope(c.Principal, f) { // clients ask for more only after HTTP's 403
		refused := apierror.New(apierror.FunctionNotAllowed, "The access token lacks the permission %s", f.Name())
		refused.Function = f.Name()
		c.answer.withheld.Store(refused)
	}
	if what == resourceItem {
		return mcp.ResourceNotFoundError(clip(name))
	}
	return &jsonrpc.Error{Code: jsonrpc.CodeInvalidParams, Message: fmt.Sprintf("unknown %s %q", what, clip(name))}
}

// hide removes items from a listing that do not exist for the caller, and applies its profile.
func (d *Handler) hide(c caller, answer mcp.Result) {
	hidden := func(what, name string) bool {
		_, may := d.granted(c.Principal, what, name)
		return !may || c.outsideScope(what, name)
	}
	switch a := answer.(type) {
	case *mcp.ListToolsResult:
		a.Tools = slices.DeleteFunc(a.Tools, func(t *mcp.Tool) bool { return hidden(toolItem, t.Name) })
		a.Tools = listing(c.profile, a.Tools)
		c.answer.paceEncoding()
	case *mcp.InitializeResult:
		a.Instructions = c.profile.introduction()
	case *mcp.DiscoverResult:
		a.Instructions = c.profile.introduction()
	case *mcp.ListResourcesResult:
		a.Resources = slices.DeleteFunc(a.Resources, func(r *mcp.Resource) bool { return hidden(resourceItem, r.URI) })
	case *mcp.ListPromptsResult:
		a.Prompts = slices.DeleteFunc(a.Prompts, func(p *mcp.Prompt) bool { return hidden(promptItem, p.Name) })
	}
}
