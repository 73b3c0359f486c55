package peer

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"sync"
	"time"

	"github.com/hivellm/nexus/raft/tcp"
)

// protocolJoin is for a machine that has no certificate yet. It sends a ticket and receives what was left for it. The port
// speaks it only while an invitation waits.
const protocolJoin = "nexus-join/1"

// Bounds of invitations.
const (
	maxInvitations     = 128
	maxInvitationBytes = 64 << 10
)

// Ticket claims an invitation.
type Ticket [32]byte

// Hash returns what a node knows of the ticket.
func (t Ticket) Hash() [sha256.Size]byte { return sha256.Sum256(t[:]) }

// Invitation is what a node hands out once, to whoever shows its ticket.
type Invitation struct {
	TicketHash [sha256.Size]byte
	// Sealed is encrypted and authenticated with a key that no node has.
	Sealed  []byte
	Expires time.Time
	// Claimed is called with the address of the machine that claimed the invitation.
	Claimed func(by string)
}

// ErrNoInvitation says that a ticket claims nothing.
var ErrNoInvitation = errors.New("the token was used, has expired, or the node that held its invitation was restarted")

// invitations are those that wait. They are in the memory of one node only, so no copy can be claimed again.
type invitations struct {
	mu      sync.Mutex
	waiting map[[sha256.Size]byte]Invitation // guarded by mu
}

// Invite holds an invitation until it is claimed or expires.
func (l *Listener) Invite(invitation Invitation) error {
	i := &l.invitations
	i.mu.Lock()
	defer i.mu.Unlock()
	i.expire()
	if len(i.waiting) >= maxInvitations || len(invitation.Sealed) > maxInvitationBytes {
		return fmt.Errorf("a node holds at most %d invitations of %d bytes", maxInvitations, maxInvitationBytes)
	}
	if i.waiting == nil {
		i.waiting = map[[sha256.Size]byte]Invitation{}
	}
	i.waiting[invitation.TicketHash] = invitation
	return nil
}

// expire needs mu.
func (i *invitations) expire() {
	maps.DeleteFunc(i.waiting, func(_ [sha256.Size]byte, w Invitation) bool { return time.Now().After(w.Expires) })
}

func (i *invitations) pending() bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.expire()
	return len(i.waiting) > 0
}

func (i *invitations) take(ticket Ticket) (Invitation, bool) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.expire()
	invitation, found := i.waiting[ticket.Hash()]
	delete(i.waiting, ticket.Hash())
	return invitation, found
}

// serve answers one claim.
func (i *invitations) serve(guest *tls.Conn) error {
	if err := guest.SetDeadline(time.Now().Add(handshakeTimeout)); err != nil {
		return err
	}
	var ticket Ticket
	if _, err := io.ReadFull(guest, ticket[:]); err != nil {
		return err
	}
	invitation, found := i.take(ticket)
	if !found {
		return ErrNoInvitation
	}
	invitation.Claimed(guest.RemoteAddr().String())
	_, err := guest.Write(invitation.Sealed)
	return errors.Join(err, guest.CloseWrite())
}

func joinConfig(identity Identity) *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13, NextProtos: []string{protocolJoin}, SessionTicketsDisabled: true,
		Certificates: []tls.Certificate{identity.current.Load().certificate},
	}
}

// Claim fetches an invitation from the peer port at address. The caller has no authority to check the node with: it must
// trust the result only if its seal holds.
func Claim(ctx context.Context, address string, ticket Ticket) (sealed []byte, err error) {
	raw, err := tcp.DialerOr((&net.Dialer{Timeout: handshakeTimeout}).DialContext)(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("reach the node that holds the invitation: %w", err)
	}
	defer raw.Close()
	if err := raw.SetDeadline(time.Now().Add(2 * handshakeTimeout)); err != nil {
		return nil, err
	}
	host := tls.Client(raw, &tls.Config{MinVersion: tls.VersionTLS13, NextProtos: []string{protocolJoin}, InsecureSkipVerify: true})
	if _, err = host.Write(ticket[:]); err == nil {
		sealed, err = io.ReadAll(io.LimitReader(host, maxInvitationBytes))
	}
	if len(sealed) == 0 && !errors.Is(err, os.ErrDeadlineExceeded) {
		return nil, ErrNoInvitation
	}
	return sealed, err
}
