// Package tagged reads and writes the messages of the RPC frontend: MessagePack in which each value names its type, as
// {"Int": 1} (docs/CLIENTS.md).
//
// Invariants: no length in a message is believed beyond the bytes that are there, nesting is bounded, and a decoded value
// does not refer to the message.
//
// It must never know verbs, connections or graphs.
package tagged
