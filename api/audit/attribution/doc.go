// Package attribution puts into the audit log what each replicated command has changed, and who asked for it.
//
//	fsm.Result.Changes   the records before and after a command, which the state machine observes
//	Recorder.Applied     called by the leader for every command that it proposes; compares the records' fields (fields.go)
//	 ├ with a Cause      the changes wait in the request's context, and api/cluster/operation carries them to the node that was asked
//	 │  └ Cause.Records  adds them to the request's own record
//	 └ without one       the leader records them itself: for HiveHub, for its own work, and for a request that has ended
//
// So a new route or command is covered without a line here. A new field of an account, a key or a cell must be listed in
// fields.go or be excluded in its test.
//
// Invariants: a record has the changes of at most one tenant, since that tenant can read it. Only listed fields are recorded, and
// none is a secret, its hash, or a text from a tenant other than a database's name.
package attribution
