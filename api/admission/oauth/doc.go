// Package oauth makes a node an OAuth 2.1 resource server, as MCP's authorization specification describes it.
//
//	Settings   what the operator says of the issuer and its claims; the metadata document and the challenge follow from them
//	Verifier   checks access tokens, which are signed JWTs, against the issuer's published keys
//	Grant      what a verified token allows, and the key id that stands for it among the nodes
//
// Nothing about a token is stored or replicated. The node that receives it verifies it; the leader trusts that node's Grant, as
// it trusts the id of a key (docs/decisions/authentication.md).
//
// A request waits for the issuer only if its token names a signing key that the node lacks. The token cannot influence which
// address is asked.
package oauth
