package virtual

import (
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
)

// A key that HiveHub has generated is newer than its tenant's file, so the service loses its record. It is revoked at some point, and
// the hub does not hear of that. The gateway names the key by the hub's id, which the operator has never typed.
func TestRestore_ARevokedKeyOfTheHubEndsAtTheGatewayWithoutItsRecord(t *testing.T) {
	for _, fate := range []string{"imported", "restored", "deleted"} {
		for _, when := range []string{"before the loss", "while lost", "afterwards", "by --new-keys"} {
			if when == "by --new-keys" && fate != "imported" || when == "while lost" && fate == "restored" {
				continue
			}
			t.Run(fate+", revoked "+when, func(t *testing.T) {
				startCompressors(t)
				synctest.Test(t, func(t *testing.T) { loseKeyOfTheHub(t, fate, when) })
			})
		}
	}
}

func loseKeyOfTheHub(t *testing.T, fate, when string) {
	hub := newDevelopmentHub(t)
	c, s := startPublished(t, hub, 1, nil), &service{t: t}
	home, east := s.add("home", c.Cluster), s.addCell("east")
	cli, user := commandLine{s: s, via: home}, hub.newUsers(t, 1)[0]
	cli.run(0, "tenant", "create", "shop", "--user-id", user.id, "--cell", "east")
	id := c.account(east.Nodes[0], user).ID.String()
	export, earlier := cli.save("tenant", "export", "shop"), east.copyOf(t)
	newKey := func() caller {
		return c.addKey(caller{hubUser: user, way: byGateway}, fmt.Sprintf(`"tenant_id":%q,"hub":true`, id))
	}
	revoked, kept := newKey(), newKey()
	c.line.failWith(failing("DELETE", "access-keys", http.StatusServiceUnavailable))
	revoke := func(now string) {
		if now == when {
			cli.run(0, "key", "revoke", keyID(revoked))
		}
	}

	revoke("before the loss")
	if fate == "restored" {
		east.recoverFrom(t, earlier)
		time.Sleep(untilSilent)
	} else {
		s.giveUp(east)
	}
	revoke("while lost")
	switch {
	case when == "by --new-keys":
		cli.imports(0, export, "--same-tenant", "--new-keys")
	case fate == "imported":
		cli.imports(0, export, "--same-tenant")
	case fate == "deleted":
		s.deleteTenant(id)
		time.Sleep(time.Minute)
	}
	if when == "afterwards" {
		c.want(home.Nodes[0], revoked, "RETURN 1", "")
		revoke(when)
	}

	c.want(home.Nodes[0], revoked, "RETURN 1", apierror.InvalidToken)
	if when != "by --new-keys" {
		c.want(home.Nodes[0], kept, "RETURN 1", "")
	}
	c.line.failWith(func(*http.Request) int { return 0 })
	if time.Sleep(2 * onePoll); hub.isActive(t, revoked.keyID) {
		t.Error("the hub was not told")
	}
}

// A hub that has lost its keys for a while answers 404, as it does for a key that it has deleted.
func TestImport_RevokesNoKeyOfTheHubForA404(t *testing.T) {
	startCompressors(t)
	synctest.Test(t, func(t *testing.T) {
		hub, abroad, s := newDevelopmentHub(t), &service{t: t}, &service{t: t}
		source, target := startPublished(t, hub, 1, nil), startPublished(t, hub, 1, nil)
		who := source.callerOf(hub.newUsers(t, 1)[0], byHubKey)
		export := commandLine{s: abroad, via: abroad.add("home", source.Cluster)}.save("tenant", "export", "of "+who.id)
		target.line.failWith(failing("GET", "access-keys", http.StatusNotFound))
		commandLine{s: s, via: s.add("home", target.Cluster)}.imports(0, export, "--same-tenant")
		target.want(target.Nodes[0], who, "RETURN 1", apierror.InvalidToken)
		target.line.failWith(func(*http.Request) int { return 0 })
		time.Sleep(2 * onePoll)
		target.want(target.Nodes[0], who, "RETURN 1", "")
	})
}

// A replacement would be a key of Nexus, which neither the hub's permissions nor hivehub.allow narrow.
func TestImport_ReplacesNoKeyOfTheHub(t *testing.T) {
	startCompressors(t)
	synctest.Test(t, func(t *testing.T) {
		hub, abroad, s := newDevelopmentHub(t), &service{t: t}, &service{t: t}
		source, target := startPublished(t, hub, 1, nil), startPublished(t, hub, 1, nil)
		who := source.callerOf(hub.newUsers(t, 1)[0], byHubKey)
		export := commandLine{s: abroad, via: abroad.add("home", source.Cluster)}.save("tenant", "export", "of "+who.id)
		cli := commandLine{s: s, via: s.add("home", target.Cluster)}
		for _, flags := range [][]string{{"--name", "copy"}, {"--same-tenant", "--new-keys"}} {
			notes := cli.imports(0, append(flags, export)...)
			wantNote(t, notes, "keys that HiveHub has generated are not replaced")
			wantNote(t, notes, "it has no key that works")
		}
	})
}
