package neo4jhttp

import (
	"encoding/base64"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// What Neo4j's clients choose their syntax and routes by. dbms.components() says the same.
const (
	version = "5.26.0"
	edition = "enterprise"
)

// Discovery is what Neo4j's clients read first, at GET /.
type Discovery = types.Discovery

// Discover returns the endpoints of a node as the client of a request reaches them. boltAddress is "" for none.
func Discover(r *http.Request, boltAddress string) Discovery {
	database := origin(r) + "/db/{databaseName}"
	d := Discovery{Transaction: database + "/tx", Query: database + "/query/v2", Release: version, Edition: edition}
	if boltAddress != "" {
		d.BoltDirect, d.BoltRouting = "bolt://"+boltAddress, "neo4j://"+boltAddress
	}
	return d
}

// plainHost matches a host and port that needs no escaping, in a URL or in JSON.
var plainHost = regexp.MustCompile(`^[\w.:\[\]-]{1,260}$`)

// origin returns the scheme and host that the client has used, also through a proxy; "" if it has named no host, which makes
// URLs relative. Only that client gets the URLs, so it can mislead nobody else with these headers.
func origin(r *http.Request) string {
	forwarded := func(name string) string {
		first, _, _ := strings.Cut(r.Header.Get(name), ",")
		return strings.TrimSpace(first)
	}
	scheme := "http://"
	if proto := forwarded("X-Forwarded-Proto"); strings.EqualFold(proto, "https") || proto == "" && r.TLS != nil {
		scheme = "https://"
	}
	for _, host := range [...]string{forwarded("X-Forwarded-Host"), r.Host} {
		if plainHost.MatchString(host) {
			return scheme + host
		}
	}
	return ""
}

// databaseURL returns the URL below which the routes of a database are. A name that is too long for one is cut.
func databaseURL(r *http.Request, name string) string {
	return origin(r) + "/db/" + url.PathEscape(name[:min(len(name), tenancy.MaxDatabaseName)])
}

// Credential returns the API key in a credential. Neo4j's clients send a bearer token in base64, which no key is.
func Credential(sent string) string {
	if key, err := base64.StdEncoding.DecodeString(sent); err == nil && len(key) > 0 {
		return string(key)
	}
	return sent
}
