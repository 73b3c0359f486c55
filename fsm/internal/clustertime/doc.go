// Package clustertime derives the cluster's time from the clock readings in log entries (docs/specs/time.md). It reads no clock
// itself, and depends only on the encoding of commands.
//
// A reading that is a month ahead has two possible causes: the cluster was switched off, or its clocks are wrong. The log cannot tell
// which. Following the clocks at once would let a wrong clock delete retained data and end the billing month, which cannot be undone.
// Refusing to follow would date records wrongly after every outage. So State keeps several times, and each use takes the one whose
// errors it can bear: dates follow the clocks at once (NowMs), what is irreversible follows only after an hour (SettledMs), and ages
// ignore the wall clock (ElapsedMs).
//
// # Invariants
//
//   - ElapsedMs and RevisionMs never go back.
//   - SettledMs goes back only by Set, and is never after NowMs.
//   - When a jump is withdrawn, Advance returns a Rewind, so that the caller can correct what was dated meanwhile.
//
// # An example
//
// On 1 March at 12:00 a majority's clocks jump by 30 days. A deleted user's data is to be kept until 8 March.
//
//	true time   clocks           NowMs            SettledMs
//	12:00       31 March 12:00   31 March 12:00   1 March 12:00   the jump is provisional until 13:00
//	12:20       31 March 12:20   31 March 12:20   1 March 12:20   a key is derived for an hour, and ends on 31 March at 13:20
//	12:30       1 March 12:30    1 March 12:30    1 March 12:30   the clocks are corrected, and the jump is withdrawn
//
// The data was never due, and the Rewind leaves the key its remaining 50 minutes. Had the clocks stayed, as after a real outage,
// SettledMs would have followed at 13:00, and the data been deleted then.
package clustertime
