package oauth

import (
	"net/http"
	"strings"

	"github.com/modelcontextprotocol/go-sdk/auth"
	"github.com/modelcontextprotocol/go-sdk/oauthex"
)

// MetadataPath is the well-known path of the metadata document (RFC 9728). The resource's own path may follow it.
const MetadataPath = "/.well-known/oauth-protected-resource"

// maxQuery bounds the query of the MCP URL that is passed on to the metadata document.
const maxQuery = 1 << 10

// Metadata returns the document that tells clients where to get a token.
func (s Settings) Metadata() *oauthex.ProtectedResourceMetadata {
	return &oauthex.ProtectedResourceMetadata{
		Resource: s.Resource, ResourceName: "Nexus", AuthorizationServers: []string{s.Issuer},
		ScopesSupported: s.WithDefaults().Scopes, BearerMethodsSupported: []string{"header"},
	}
}

// ServeMetadata answers with the document, also to web pages. Clients discard one whose resource is not exactly the URL that they
// called (RFC 9728, section 3.3), so the query of that URL, which Challenge passes on, is added.
func (s Settings) ServeMetadata(w http.ResponseWriter, r *http.Request) {
	document := s.Metadata()
	document.Resource = withQuery(s.Resource, r.URL.RawQuery)
	auth.ProtectedResourceMetadataHandler(document).ServeHTTP(w, r)
}

// The error codes of a challenge (RFC 6750, section 3.1).
const (
	InvalidToken      = "invalid_token"
	InsufficientScope = "insufficient_scope"
)

// Challenge returns the parameters of WWW-Authenticate that lead a client to the issuer. code is "" if the request had no
// credential; query is that of the MCP URL.
func (s Settings) Challenge(code, query string) string {
	parameters := `resource_metadata="` + withQuery(s.MetadataURL, query) + `"`
	if scopes := s.WithDefaults().Scopes; len(scopes) > 0 {
		parameters += `, scope="` + strings.Join(scopes, " ") + `"`
	}
	if code != "" {
		parameters += `, error="` + code + `"`
	}
	return parameters
}

func withQuery(address, query string) string {
	if query == "" || len(query) > maxQuery || !quotable(query) {
		return address
	}
	return address + "?" + query
}
