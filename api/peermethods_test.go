package api_test

import (
	"errors"
	"testing"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/api/query"
	"github.com/hivellm/nexus/api/query/forward"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// peerMethods lists the calls that a node serves to others, with their functions. A call that is served but not listed was
// added without deciding who may make it.
var peerMethods = map[string]tenancy.Permission{
	"raft.entry": tenancy.PermissionPeerRaft, "raft.term": tenancy.PermissionPeerRound, "raft.read_index": tenancy.PermissionPeerReadIndex, "member.status": tenancy.PermissionPeerStatus,
	"leader.transfer": tenancy.PermissionPeerDrain, "member.join": tenancy.PermissionPeerBootstrap, "member.probe": tenancy.PermissionPeerBootstrap,
	"api.examine":  tenancy.PermissionPeerStatus,
	"api.withdraw": tenancy.PermissionPeerForward,
	"api.erase":    tenancy.PermissionPeerForward,
	"api.settings": tenancy.PermissionPeerStatus, "api.recent": tenancy.PermissionPeerStatus,
	"member.greet": tenancy.PermissionPeerBootstrap, "member.room": tenancy.PermissionPeerBootstrap, "api.certificate": tenancy.PermissionPeerStatus,
	"api.cypher": tenancy.PermissionPeerForward, "api.tx": tenancy.PermissionPeerForward, "api.operation": tenancy.PermissionPeerForward,
	"api.work": tenancy.PermissionPeerDrain, "api.queries": tenancy.PermissionPeerQuery, "api.kill": tenancy.PermissionPeerQuery, "api.terminate": tenancy.PermissionPeerQuery,
	"api.transactions": tenancy.PermissionPeerQuery, "api.tx_number": tenancy.PermissionPeerForward, "api.file": tenancy.PermissionPeerForward,
	"api.tx_claims": tenancy.PermissionPeerQuery, "api.shapes": tenancy.PermissionPeerQuery, "api.shape_ranking": tenancy.PermissionPeerQuery,
	"api.shapes_collect": tenancy.PermissionPeerQuery, "api.shapes_stop": tenancy.PermissionPeerQuery,
	"api.audit_inherit": tenancy.PermissionPeerAudit, "api.audit_flush": tenancy.PermissionPeerAudit,
	"api.audit": tenancy.PermissionPeerAudit, "api.audit_head": tenancy.PermissionPeerAudit, "ledger.report": tenancy.PermissionPeerStatus,
	"ledger.borrow": tenancy.PermissionPeerStatus, "ledger.rest": tenancy.PermissionPeerStatus,
	"ledger.local": tenancy.PermissionPeerStatus, "ledger.recall": tenancy.PermissionPeerStatus,
	"digest.votes": tenancy.PermissionPeerDigest, "digest.verdict": tenancy.PermissionPeerDigest, "digest.damage": tenancy.PermissionPeerDigest,
	"digest.store": tenancy.PermissionPeerDigest, "digest.sources": tenancy.PermissionPeerDigest,
	"control.learn": tenancy.PermissionPeerForward, "control.pull": tenancy.PermissionPeerForward, "control.status": tenancy.PermissionPeerStatus,
	"cells.relay": tenancy.PermissionPeerForward, "cells.node": tenancy.PermissionPeerForward,
	"control.admit": tenancy.PermissionPeerForward, "control.refresh": tenancy.PermissionPeerForward,
}

// TestPeerMethods_EachIsForMembersAndKnown checks all calls that are served (LAW 5).
func TestPeerMethods_EachIsForMembersAndKnown(t *testing.T) {
	c := apitest.StartWith(t, 1, apitest.Options{Control: apitest.StartHub(t).Settings(nil)})
	served := c.Nodes[0].Raft.Methods()
	for _, m := range served {
		permission, known := peerMethods[m.Name]
		if !known {
			t.Errorf("%s is served but not in the table", m.Name)
		}
		want := peer.Member
		if permission == tenancy.PermissionPeerBootstrap { // from nodes that are not members yet, with a certificate of the cluster
			want = peer.Certificate
		}
		if m.Admission != want {
			t.Errorf("%s is served to %v, want %v", m.Name, m.Admission, want)
		}
	}
	if len(served) != len(peerMethods) {
		t.Errorf("%d calls are served, but %d are in the table", len(served), len(peerMethods))
	}
	t.Logf("%d calls between nodes, each with a certificate of the cluster", len(served))
}

// TestPeers_TheLeaderJudgesForItself: another member may be behind, run another version, or be compromised. Its claims about
// a key do not count, and malformed or unknown requests are refused without effect.
func TestPeers_TheLeaderJudgesForItself(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 3)
	account, key := c.Tenant(t, "ann")
	leader, follower := c.Leader(t), c.Follower(t)
	for _, n := range c.Nodes {
		apitest.Authenticate(t, n, key)
	}
	operator := c.Operator(t, leader)
	ended, err := leader.Service.Components().Keys.Create(t.Context(), operator, keys.Spec{Tenant: account.ID.String(), Name: "ended", Permissions: tenancy.EveryPermission()})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := leader.Service.Components().Keys.Revoke(t.Context(), operator, ended.Record.ID); err != nil {
		t.Fatal(err)
	}
	open := mustBegin(t, c, key, transaction.TxSpec{})
	term, _ := leader.Raft.Leadership()
	p := peerVoice{t, follower, leader.Raft.Self().ID}
	good, garbage := apitest.Authenticate(t, leader, key).KeyID(), []byte{0xc1}
	none := value.AppendEncoded(nil, value.MapOf(value.NewMap(nil, nil)))
	for what, one := range map[string]struct {
		said any
		want apierror.Code
	}{
		"a query of a key that ended":      {&query.Hop{Term: term, KeyID: ended.Record.ID, Query: "CREATE (:A)", Parameters: none}, apierror.InvalidToken},
		"a query of a key nobody knows":    {&query.Hop{Term: term, KeyID: "x", Query: "CREATE (:A)", Parameters: none}, apierror.InvalidToken},
		"a query's parameters":             {&query.Hop{Term: term, KeyID: good, Query: "CREATE (:A)", Parameters: garbage}, apierror.Internal},
		"a query for an unknown tool":      {&query.Hop{Term: term, KeyID: good, Query: "CREATE (:A)", Parameters: none, Function: "mcp.of_tomorrow"}, apierror.NotFound},
		"a query that is none":             {&query.Hop{Term: term, KeyID: good, Query: "CREATE (", Parameters: none}, apierror.QuerySyntax},
		"a query for another term":         {&query.Hop{Term: term + 1, KeyID: good, Query: "CREATE (:A)", Parameters: none}, notTaken},
		"a commit of a key that ended":     {&transaction.TxHop{Step: transaction.StepCommit, KeyID: ended.Record.ID, ID: open.id}, apierror.InvalidToken},
		"a begin at no bookmark":           {&transaction.TxHop{Step: transaction.StepBegin, KeyID: good, Term: term, Spec: transaction.TxSpec{Bookmark: "nxb_x"}}, apierror.BookmarkInvalid},
		"a begin for another term":         {&transaction.TxHop{Step: transaction.StepBegin, KeyID: good, Term: term + 1}, notTaken},
		"a statement's parameters":         {&transaction.TxHop{Step: transaction.StepStatement, KeyID: good, ID: open.id, Query: "CREATE (:A)", Parameters: garbage}, apierror.Internal},
		"a first step for another term":    {&transaction.TxHop{Step: transaction.StepFirst, KeyID: good, Term: term + 1, Query: "CREATE (:A)", Parameters: none}, notTaken},
		"a first step of a key that ended": {&transaction.TxHop{Step: transaction.StepFirst, KeyID: ended.Record.ID, Term: term, Query: "CREATE (:A)", Parameters: none}, apierror.InvalidToken},
		"a statement of no transaction":    {&transaction.TxHop{Step: transaction.StepStatement, KeyID: good, ID: "nxt_x", Query: "CREATE (:A)", Parameters: none}, apierror.NotFound},
		"a commit of no transaction":       {&transaction.TxHop{Step: transaction.StepCommit, KeyID: good, ID: "nxt_x"}, apierror.NotFound},
		"a step that is of tomorrow":       {&transaction.TxHop{Step: 99, KeyID: good, ID: open.id}, apierror.BadRequest},
		"an operation of a key that ended": {&operation.Request{Name: "database.create", KeyID: ended.Record.ID, Body: p.encode("more")}, apierror.InvalidToken},
		"an operation of a tenant's key":   {&operation.Request{Name: "tenant.delete", KeyID: good, Body: p.encode(account.ID.String())}, apierror.FunctionNotAllowed},
		"a database's name":                {&operation.Request{Name: "database.create", KeyID: good, Body: p.encode("No!")}, apierror.BadRequest},
		"an operation of tomorrow":         {&operation.Request{Name: "tenant.clone", KeyID: good}, notTaken},
	} {
		if got := p.say(one.said); got != one.want {
			t.Errorf("%s: got %s, want %s", what, got, one.want)
		}
	}
	for _, n := range c.Nodes {
		if p.to = n.Raft.Self().ID; n != leader && n != follower {
			if got := p.say(&operation.Request{Name: "database.create", KeyID: good, Body: p.encode("more")}); got != notTaken {
				t.Errorf("an operation on a follower: got %s, want it not taken", got)
			}
		}
	}
	open.mustRun(t, "MATCH (n) RETURN count(n) AS n", "[0]")
	open.mustCommit(t)
	if list, err := leader.Service.Databases(t.Context(), apitest.Authenticate(t, leader, key)); err != nil || len(list) != 1 || list[0].Nodes != 0 {
		t.Errorf("got databases %+v and error %v, want one empty database", list, err)
	}
}

// notTaken stands for a refusal after which the request may be sent again.
const notTaken apierror.Code = "not taken"

// peerVoice sends requests that no correct node would send.
type peerVoice struct {
	t    *testing.T
	from *apitest.Node
	to   string
}

func (p peerVoice) encode(v any) []byte {
	p.t.Helper()
	encoded, err := peer.Marshal(v)
	if err != nil {
		p.t.Fatal(err)
	}
	return encoded
}

// say returns the code of the answer, "" for a success.
func (p peerVoice) say(what any) apierror.Code {
	p.t.Helper()
	ctx, cancel := patient()
	defer cancel()
	var result operation.Result
	var err error
	switch letter := p.encode(what); what.(type) {
	case *query.Hop:
		_, err = forward.Do(ctx, p.from.Raft, p.to, query.MethodCypher, letter, &answer{}, nil)
	case *transaction.TxHop:
		_, err = forward.Do(ctx, p.from.Raft, p.to, transaction.MethodTx, letter, &answer{}, nil)
	default:
		var said []byte
		if said, err = p.from.Raft.Call(ctx, p.to, operation.Method, letter); err == nil {
			err = peer.Unmarshal(said, &result)
		}
	}
	var refused apierror.Error
	var failure *forward.Failure
	switch {
	case errors.Is(err, peer.ErrNotTaken):
		return notTaken
	case errors.As(err, &failure):
		err = peer.Unmarshal(failure.Encoded, &refused)
	case result.Refusal != nil:
		refused = *result.Refusal
	}
	if err != nil {
		p.t.Fatal(err)
	}
	return refused.Code
}
