package cells

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

const (
	tokenPrefix = "nxc_"
	// invitationLife is how long a token can be used. maxInvitations bounds those that wait.
	invitationLife = time.Hour
	maxInvitations = 128
)

// Invitation describes a cell that may join.
type Invitation struct {
	Name          string
	Labels        []string
	Dedicated     bool
	CapacityBytes uint64
	// Replace lets a restored or an empty cluster take the place of the cell with that name, and lets a cell join a restored home again.
	Replace bool
}

// Token lets one cluster join.
type Token struct {
	Text      string
	ExpiresMs int64
}

// invitation waits in the memory of the home's leader.
type invitation struct {
	Invitation
	expires time.Time
	// usedBy is the cluster that has joined with it, and may ask again if the answer was lost.
	usedBy string
}

// token is the content of Token.Text: how to find and recognize the home, and the secret.
type token struct {
	_msgpack  struct{} `msgpack:",as_array"` //lint:ignore U1000 it sets the encoding
	Addresses []string
	ClusterID string
	Authority []byte
	Ticket    [32]byte
}

// application is the request of a cluster that wants to join.
type application struct {
	Ticket    [32]byte
	ClusterID string
	Authority []byte
	Report    Report
	Hub       string
	// Was is the membership of a cluster that is a cell already, and Record its record.
	Was    command.Membership
	Record *tenancy.Cell
}

// enroll is the call by which a node of the home passes an application to its leader.
var enroll = method[application, packed[*command.SetCells]]{name: "enroll"}

func (c *Config) hubIdentity() string {
	if hub := c.Hub(); hub != nil {
		return hub.Identity()
	}
	return "no hub"
}

// oauthIdentity is equal for clusters that accept the same tokens for the same tenants.
func (c *Config) oauthIdentity() string {
	if c.Tokens == nil {
		return "none"
	}
	s := c.Tokens.Settings().WithDefaults()
	identity := fmt.Sprintf("the issuer %s, the audience %s, tenants by %s, and the claims %q", s.Issuer, s.Audience, s.TenantBy,
		[]string{s.TenantClaim, s.PermissionsClaim, s.DatabasesClaim, s.MemoryScopeClaim})
	if s.DataRoleClaim != "" {
		identity += fmt.Sprintf(", data roles by %q with the attributes %q", s.DataRoleClaim, s.AttributeClaims)
	}
	if s.AcceptAtHash {
		identity += ", also with at_hash"
	}
	return identity
}

// checkCanBeCell returns the cluster's description if it can be a cell.
func (c *Config) checkCanBeCell(ctx context.Context) (Report, error) {
	if c.Node.Self().Peer == "" {
		return Report{}, apierror.New(apierror.Conflict, "A standalone node has no peer port, and cannot be a cell")
	}
	return c.describe(c.Node.Members(ctx)), nil
}

// Invite returns a token for a new cell, on the home's leader. A single cluster becomes the home with its first invitation.
func (a *Admin) Invite(ctx context.Context, i Invitation) (Token, error) {
	if err := tenancy.CheckCell(i.Name, i.Labels); err != nil {
		return Token{}, apierror.New(apierror.BadRequest, "%s", apierror.Sentence(err.Error()))
	}
	report, err := a.checkCanBeCell(ctx)
	if err != nil {
		return Token{}, err
	}
	if i.Name == homeName {
		return Token{}, apierror.New(apierror.AlreadyExists, "%q is the name of the first cell", homeName)
	}
	if err := cmp.Or(a.becomeHome(ctx, report), a.home.checkHome()); err != nil {
		return Token{}, err
	}
	if _, err := cellNamed(a.cells(), i.Name); err == nil && !i.Replace {
		return Token{}, apierror.New(apierror.AlreadyExists, "Cell %s exists; after a restore of it or of the home, use --replace", i.Name)
	}
	t := token{Addresses: report.Addresses, ClusterID: a.Machine.ClusterID(), Authority: a.Node.Identity().Authority()}
	rand.Read(t.Ticket[:]) // never fails
	encoded, err := msgpack.Marshal(&t)
	if err != nil {
		return Token{}, err
	}
	h := a.home
	expires := time.Now().Add(invitationLife)
	h.mu.Lock()
	defer h.mu.Unlock()
	maps.DeleteFunc(h.invitations, func(_ [sha256.Size]byte, old invitation) bool {
		return old.Name == i.Name || time.Now().After(old.expires)
	})
	if len(h.invitations) >= maxInvitations {
		return Token{}, apierror.New(apierror.Overloaded, "cells: %d invitations already wait", maxInvitations)
	}
	h.invitations[sha256.Sum256(t.Ticket[:])] = invitation{Invitation: i, expires: expires}
	return Token{Text: tokenPrefix + base64.RawURLEncoding.EncodeToString(encoded), ExpiresMs: expires.UnixMilli()}, nil
}

func (a *Admin) becomeHome(ctx context.Context, r Report) error {
	if err := a.home.changing.enter(ctx); err != nil {
		return err
	}
	defer a.home.changing.leave()
	if a.cells().Member() {
		return nil
	}
	if a.AwaitJoin {
		return apierror.New(apierror.Conflict, "This cluster has cell.await_join, and cannot be a home: invite it at the cluster that has the tenants")
	}
	id := a.Machine.ClusterID()
	_, err := a.propose(ctx, &command.SetCells{
		Membership: &command.Membership{Service: a.Machine.Service(), Self: tenancy.HomeCell, Generation: a.home.generation()},
		Cells: []tenancy.Cell{{
			ID: tenancy.HomeCell, Name: homeName, State: tenancy.CellOpen, ClusterID: id, Authority: a.Node.Identity().Authority(),
			Addresses: r.Addresses, RemovedNodes: r.RemovedNodes,
		}},
	})
	signal(a.member.wakeup)
	return err
}

// Join makes this cluster a cell, on its leader, and returns its record.
func (a *Admin) Join(ctx context.Context, text string) (Status, error) {
	var t token
	encoded, err := base64.RawURLEncoding.DecodeString(strings.TrimPrefix(strings.TrimSpace(text), tokenPrefix))
	if err != nil || msgpack.Unmarshal(encoded, &t) != nil {
		return Status{}, apierror.New(apierror.BadRequest, `This is not a token of "nexus cell add", or only a part of one`)
	}
	report, err := a.checkCanBeCell(ctx)
	if err != nil {
		return Status{}, err
	}
	was := a.cells().Membership
	if was.Self == tenancy.HomeCell {
		return Status{}, apierror.New(apierror.Conflict, "This cluster is the home: send the token to the new cluster, with its --addr and its operator's key")
	}
	if was.Self != 0 && a.cells().Removed() {
		return Status{}, apierror.New(apierror.Conflict, "This cell was removed, which is final: export its tenants, and import them")
	}
	if was.Self == 0 && a.Machine.NextTenant() > 1 {
		return Status{}, fsm.ErrNotEmpty
	}
	if was.Self == 0 && a.Plans.Table().Revision != 0 {
		return Status{}, apierror.New(apierror.Conflict, "This cluster has plans of its own, but a cell gets the home's: start a new one with cell.await_join = true")
	}
	record, _ := a.cells().Cell(was.Self)
	request, err := msgpack.Marshal(&application{Ticket: t.Ticket, Authority: a.Node.Identity().Authority(), Report: report, Hub: a.hubIdentity(), Was: was, Record: record})
	if err != nil {
		return Status{}, err
	}
	encoded, err = a.links.link.Join(ctx, &tenancy.Cell{Name: homeName, Addresses: t.Addresses, ClusterID: t.ClusterID, Authority: t.Authority}, request)
	if err != nil {
		return Status{}, apierror.New(apierror.NotReady, "The home's peer ports (%s) do not answer this cluster: %s", strings.Join(t.Addresses, ", "), err)
	}
	var answer packed[*command.SetCells]
	if err := decodeAnswer(encoded, &answer); err != nil {
		return Status{}, err
	}
	c, err := answer.unpack()
	if err != nil {
		return Status{}, err
	}
	c.Cells = a.withoutRevived(c.Cells)
	if _, err := a.propose(ctx, c); err != nil {
		return Status{}, err
	}
	_ = a.member.fetchPlans(ctx) // heartbeats try again
	signal(a.member.wakeup)
	self, _ := a.cells().Cell(c.Membership.Self)
	return Status{Cell: *self}, nil
}

// serveJoin implements JoinHandler.
func (a *Admin) serveJoin(ctx context.Context, from peer.Foreigner, request []byte) []byte {
	var app application
	if msgpack.Unmarshal(request, &app) != nil || from.Verify(app.Authority) != nil || a.home.checkHome() != nil {
		return a.encodeAnswer(nil, errNoInvitation)
	}
	app.ClusterID = from.ClusterID
	request, err := msgpack.Marshal(&app)
	if err != nil {
		return a.encodeAnswer(nil, err)
	}
	return a.links.serveCell(ctx, tenancy.HomeCell, enroll.name, request)
}

var errNoInvitation = apierror.New(apierror.NotFound, `The token was used or has expired, or the home has another leader: run "nexus cell add" again`)

func (h *home) enroll(ctx context.Context, from tenancy.CellID, app application) (packed[*command.SetCells], error) {
	if err := h.changing.enter(ctx); err != nil {
		return nil, err
	}
	defer h.changing.leave()
	if h.replaced(&app) {
		return nil, errReplaced
	}
	ticket := sha256.Sum256(app.Ticket[:])
	h.mu.Lock()
	i, found := h.invitations[ticket]
	h.mu.Unlock()
	if !found || from != tenancy.HomeCell || time.Now().After(i.expires) || i.usedBy != "" && i.usedBy != app.ClusterID {
		return nil, errNoInvitation
	}
	if err := checkServedLevel("This cluster", app.Report.Level); err != nil {
		return nil, err
	}
	if app.Hub != h.hubIdentity() {
		return nil, apierror.New(apierror.Conflict, "All cells need the same HiveHub settings: the home has %s, but this cluster has %s", h.hubIdentity(), app.Hub)
	}
	cell, fresh, err := h.recordFor(&i, &app)
	if err != nil {
		return nil, err
	}
	if own, theirs := h.oauthIdentity(), app.Report.OAuth; app.Was.Self == 0 && theirs != own {
		return nil, apierror.New(apierror.Conflict, "All cells need the same [oauth] settings: the home has %s, but this cluster has %s", own, theirs)
	}
	cursors := h.Machine.Hub().Cursors() // before the cell can get a user
	joined := &command.SetCells{Cells: []tenancy.Cell{cell}}
	if _, known := h.cells().Cell(cell.ID); !known && !fresh {
		h.awaitCell(joined, cell.Name)
	}
	if _, err := h.propose(ctx, joined); err != nil {
		return nil, err
	}
	h.mu.Lock()
	h.invitations[ticket] = invitation{i.Invitation, i.expires, app.ClusterID}
	h.mu.Unlock()
	registry := h.Machine.Registry()
	cells := registry.Cells()
	c := &command.SetCells{
		Membership: &command.Membership{Service: cells.Service, Self: cell.ID, Unconfirmed: app.Was.Unconfirmed || app.Was.Self == 0 && !fresh},
		Cells:      recordsSince(cells, 0), Revision: cells.Revision, Operators: registry.KeysOf(tenancy.ID{}),
	}
	if fresh {
		c.Cursors, c.Membership.Generation = &cursors, h.generation()
		h.rooms.note(cell.ID, &app.Report)
	}
	return pack(c)
}

// recordFor returns the record of a cell that joins. fresh says that it is not in the place of another.
func (h *home) recordFor(i *invitation, app *application) (cell tenancy.Cell, fresh bool, err error) {
	cells := h.cells()
	all := cells.All()
	existing, _ := cellNamed(cells, i.Name)
	_, taken := cells.Cell(app.Was.Self)
	cell = tenancy.Cell{ID: app.Was.Self, Name: i.Name, State: tenancy.CellOpen, Labels: i.Labels, Dedicated: i.Dedicated, CapacityBytes: i.CapacityBytes}
	switch mayReplace := i.Replace || i.usedBy != ""; {
	case app.Was.Self != 0 && (app.Was.Service != cells.Service || !mayReplace):
		return cell, false, apierror.New(apierror.Conflict, "The cluster is a cell already; after a restore it joins the same service with a token of --replace")
	case existing != nil && mayReplace && (app.Was.Self == 0 || app.Was.Self == existing.ID):
		cell = *existing
	case existing != nil, taken:
		return cell, false, apierror.New(apierror.Conflict, "The cluster is not cell %s", i.Name)
	case app.Was.Self != 0: // it joined after the backup of a restored home
		if r := app.Record; r != nil && len(i.Labels) == 0 && !i.Dedicated {
			cell.Labels = r.Labels
			cell.Dedicated = r.Dedicated
			cell.CapacityBytes = cmp.Or(i.CapacityBytes, r.CapacityBytes)
		}
	case len(all) == tenancy.MaxCells:
		return cell, false, apierror.New(apierror.Conflict, "A service can have had %d cells", tenancy.MaxCells)
	default:
		// Each history has numbers of its own: a restored home may not know all cells.
		cell.ID = max(all[len(all)-1].ID, tenancy.CellID(h.Machine.Epoch())*tenancy.MaxCells) + 1
		fresh = true
	}
	if slices.ContainsFunc(all, func(c *tenancy.Cell) bool {
		return c.ClusterID == app.ClusterID && c.ID != cell.ID && c.State != tenancy.CellRemoved
	}) {
		return cell, false, apierror.New(apierror.Conflict, "The cluster has joined under another name")
	}
	cell.ClusterID = app.ClusterID
	cell.Authority = app.Authority
	cell.Addresses = app.Report.Addresses
	cell.RemovedNodes = app.Report.RemovedNodes
	return cell, fresh, nil
}
