// Package control keeps a node in step with the control plane. It connects hivehub's client, reconciler and verifier with
// the machine and the group.
//
//	Plane.Lead       runs on the leader for its term: the reconciler, and the removal of deleted users' tenants when it is due
//	Plane.Event      handles a signed event: the leader pulls, and this node applies the result before it answers
//	Plane.LookUpKey  asks the hub, through the leader, about a well-formed key that no node knows; bounded and cached
//	Plane.Rule       what a tenant may still do, by the age of the last complete pull: local, without I/O, called by the gate
//	Plane.Status     the state for operators, partly from the leader
//
// In the published contract api/admission/hubpoll runs in place of the reconciler, and there are no events and no LookUpKey:
//
//	Plane.GatewayUser    identifies a caller of the gateway; a new user or key waits for the hub, through the leader
//	Plane.Principal      authorizes such a caller again: local, without I/O
//	Plane.GenerateKey    has the hub generate a key, which the registry then holds like any other
//	Plane.Used           tells the leader, in the background, whose limits are due
//
// Invariants: data from the hub becomes state only through the log; only the lookup of a new user or key delays a request, by
// at most hivehub.LearnWait or AdmitWait; a caller whom the hub identifies never has an operator's permissions; two nodes with the
// same state and time decide alike, whoever leads.
//
// It knows nothing of frontends, queries, or how a command becomes a log entry.
package control
