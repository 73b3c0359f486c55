// Package sdk holds what the npm package @hivehub/nexus-sdk expects beyond Cypher, for both frontends that it uses: nodes with
// external ids, and the figures of a database (docs/CLIENTS.md).
//
// Each call is one query of the frontend's principal, so it is authorized, charged, limited and forwarded like any other. What a
// client sends is always a parameter, never part of a query's text.
//
// It must never know a wire format.
package sdk
