package peer

import (
	"errors"
	"slices"
	"testing"
	"time"
)

func TestCheckRenewal_TakesOnlyTheSameKeysFromTheSameAuthority(t *testing.T) {
	home, foreign := authority(t, "home"), authority(t, "home")
	own := identity(t, home, "n1")
	renew := func(certificate []byte, life time.Duration) []byte {
		renewed, err := home.Renew(certificate, life)
		if err != nil {
			t.Fatal(err)
		}
		return renewed
	}
	root, leaf := renew(home.CertificatePEM(), time.Hour), renew(own.CertificatePEM(), time.Hour)
	if err := errors.Join(own.CheckRenewal(leaf, root), own.CheckRenewal(leaf, home.CertificatePEM()), own.CheckRenewal(own.CertificatePEM(), root)); err != nil {
		t.Fatal(err)
	}
	for what, pair := range map[string][2][]byte{
		"another key":        {identity(t, home, "n1").CertificatePEM(), root},
		"another authority":  {leaf, foreign.CertificatePEM()},
		"one more authority": {leaf, slices.Concat(root, foreign.CertificatePEM())},
		"an ended node":      {renew(leaf, -time.Minute), root},
		"an ended authority": {leaf, renew(root, -time.Minute)},
	} {
		if own.CheckRenewal(pair[0], pair[1]) == nil {
			t.Errorf("%s was taken", what)
		}
	}
	if _, err := foreign.Renew(leaf, time.Hour); err == nil {
		t.Error("an authority renewed what it had not signed")
	}
}

func TestClaim_WorksOnceAndInTime(t *testing.T) {
	l, err := Listen(ListenerConfig{Address: "127.0.0.1:0", Identity: identity(t, authority(t, "home"), "n1")})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for ticket, life := range map[Ticket]time.Duration{{1}: time.Hour, {2}: time.Hour, {3}: -time.Second} {
		if err := l.Invite(Invitation{TicketHash: ticket.Hash(), Sealed: ticket[:1], Expires: time.Now().Add(life), Claimed: func(string) {}}); err != nil {
			t.Fatal(err)
		}
	}
	for i, c := range []struct {
		ticket byte
		want   error
	}{{9, ErrNoInvitation}, {3, ErrNoInvitation}, {1, nil}, {1, ErrNoInvitation}, {2, nil}, {2, ErrNoInvitation}} {
		sealed, err := Claim(t.Context(), l.Addr().String(), Ticket{c.ticket})
		if !errors.Is(err, c.want) || err == nil && sealed[0] != c.ticket {
			t.Errorf("claim %d: got %v and %v", i, sealed, err)
		}
	}
}
