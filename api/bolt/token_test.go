package bolt_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"
	"github.com/neo4j/neo4j-go-driver/v6/neo4j/auth"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/frontend/neostatus"
	"github.com/hivellm/nexus/scripts/test/oidctest"
)

// TestToken_TheDriverRenewsOneThatHasExpired: its token manager is not told when a token expires. It calls a follower.
func TestToken_TheDriverRenewsOneThatHasExpired(t *testing.T) {
	t.Parallel()
	provider := oidctest.Start(t, nil)
	w := newWorldWith(t, 3, apitest.Options{TimeoutFactor: 4, Configure: func(_ string, c *api.Config) {
		c.OAuth = &api.OAuthSettings{Issuer: provider.URL, Resource: oidctest.Resource, MetadataURL: oidctest.Resource, TenantClaim: "org", TenantBy: "name"}
	}})
	follower := w.cluster.Follower(t)
	token := func(lifetime time.Duration) string {
		return provider.Token(map[string]any{"org": "acme", "scope": "nexus.write", "exp": time.Now().Add(lifetime).Unix()})
	}
	apitest.Authenticate(t, follower, token(time.Hour))
	brief := token(5 * time.Second)
	var issued atomic.Int32
	driver, err := neo4j.NewDriver("bolt://"+follower.BoltAddress, auth.BearerTokenManager(func(context.Context) (neo4j.AuthToken, *time.Time, error) {
		if issued.Add(1) == 1 {
			return neo4j.BearerAuth(brief), nil, nil
		}
		return neo4j.BearerAuth(token(time.Hour)), nil, nil
	}))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = driver.Close(w.context) }()
	w.ask(driver, "CREATE (:Before)", nil)
	w.key = brief
	session := w.driver("bolt", follower).NewSession(w.context, neo4j.SessionConfig{})
	defer func() { _ = session.Close(w.context) }()
	open, err := session.BeginTransaction(w.context)
	if err == nil {
		_, err = open.Run(w.context, "CREATE (:Uncommitted)", nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	apitest.WaitFor(t, "the token to expire", func() bool { _, err := follower.Service.Authenticate(brief); return err != nil })
	if err := open.Commit(w.context); !errors.As(err, new(*neo4j.TokenExpiredError)) {
		t.Errorf("a commit with the expired token: got %v", err)
	}
	w.ask(driver, "CREATE (:After)", nil)
	user, _ := w.ask(driver, "SHOW CURRENT USER YIELD user", nil).Records[0].Get("user")
	if count := w.ask(driver, "MATCH (n) RETURN count(n)", nil).Records[0].Values[0]; issued.Load() != 2 || count != int64(2) || user != "oauth:t1:"+oidctest.Subject {
		t.Errorf("%d tokens were issued, and %v sees %v nodes; want 2 and 2", issued.Load(), user, count)
	}

	if failed, ok := errors.AsType[*neo4j.TokenExpiredError](w.driver("bolt", follower).VerifyConnectivity(w.context)); !ok || failed.Code != neostatus.CodeTokenExpired {
		t.Errorf("a login with the expired token: got %v", failed)
	}
}
