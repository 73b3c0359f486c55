// Package tenancy decides who may do what, and how much. It is the lowest layer: plain values and pure functions.
//
// [ParseKey] parses a credential. Its id leads to a [KeyRecord] in a [Directory], an immutable snapshot of the replicated
// registry. [Gate.Authenticate] compares hashes and returns a [Principal]. [Gate.Admit] checks the status of the tenant's
// [Account] and whether the principal has the [Permission] of the call; a [PermissionSet] holds a bit for each permission. A tenant's
// [Limits], each a [Limit] (absent, none or a number), complete those of its [Plan], and [CheckGrowth] applies them to a
// change of [Usage]. [ID] and [DatabaseID] identify a tenant and one of its databases; without them no data can be reached.
// [GenerateKey] creates keys from the randomness that it is given. How nodes share monthly limits and rates is in
// tenancy/ledger.
//
// An example: a node receives a key whose tenant was suspended a moment ago. It finds the key's record in its own copy of the registry,
// compares the hash of the secret, and refuses the call because of the account's status. It asks no other node.
//
// Invariants:
//   - Zero values allow nothing: the zero ID is no tenant, the zero Principal has no permission, the zero PermissionSet grants
//     nothing, and an absent Limit allows only 0.
//   - An unknown key and a wrong secret give the same error after the same amount of work.
//   - Encoded records depend on the value alone: fields have a fixed order and names are sorted.
//   - fmt, slog and JSON never print a secret.
//
// It has no clock (now is a parameter), no randomness (a reader is a parameter), no network, disk or goroutines, and knows
// nothing of frontends, the log or Cypher.
package tenancy
