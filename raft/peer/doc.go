// Package peer connects the nodes of a cluster: mutual TLS, and one port for both Raft's streams and calls between nodes.
// Strangers cannot reach anything behind it.
//
// Overview:
//
//  1. An [Authority] (kept where "cluster init" ran, never on a node) issues each node an [Identity]: a certificate whose
//     URI SAN is nexus://<cluster id>/<node id>.
//  2. [Listen] opens the port. Every handshake has a deadline and must pass these checks: the chain ends at the cluster's
//     authority, the SAN names this cluster, and the node was not removed.
//  3. ALPN selects the protocol: "nexus-raft/1" goes to [Listener.AcceptRaft], "nexus-peer/2" is served here.
//  4. A method must be registered with [Listener.HandleCall] or [Listener.HandleStream], together with its [Admission].
//     Calls of any other method are refused.
//  5. [Client] keeps one connection to each node for control calls and one for other work, shared by all exchanges. An
//     exchange has an id, a request frame, data frames in both directions, and a closing frame. A request larger than a
//     frame is sent in parts, and its handler starts when it is complete.
//  6. Frames wait in an outbox, and one writer writes all of them at once. One reader delivers frames and never waits for
//     their recipient, because each exchange has a window that limits its unread data.
//  7. A caller that gives up sends a cancel frame, which ends the handler's context. If the connection was silent
//     meanwhile, it gets no new exchanges.
//  8. An error that wraps [ErrNotTaken] means that the other node certainly did not run the call. An [Error] is the answer
//     of the handler. After any other error the call may have run.
//  9. "nexus-cell/1" is for nodes of other cells, which have other authorities: see [Cells] and [Client.DialCell].
//
// Invariants: frames, windows, exchanges, connections and handshakes are bounded; a node id is only taken from a
// certificate; a slow exchange delays no other; ErrNotTaken after a lost connection requires that no byte of the request
// reached the socket.
//
// It must never know what a method means, what Raft is, or who a tenant is.
package peer
