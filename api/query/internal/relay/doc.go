// Package relay has the pieces that forwarded queries and forwarded transaction steps share: the encoding of parameters and
// metadata, the decoding of a peer's error, and the rules for giving up on a leader that does not respond.
//
// Invariants: a malformed message is an error, never an empty value. Once a response has been abandoned, none of it reaches
// the client; once it has started, it cannot be abandoned.
package relay
