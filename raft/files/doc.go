// Package files is the layer through which a running node reaches its data directory: the log, the store, snapshots, images, the audit
// log, spending files, and the measurement of free space.
//
// Each call is described by a [Call] and passes the interceptors of a [System]. In the product there is one, the [Watchdog], so that a
// hang is noticed whichever component meets it (R28). Tests add their own, which fail, fill or hang calls, or lose what was not synced.
//
// Reads and writes of mapped memory are no calls. For a mapped file the layer sees those that open, grow, map and sync it.
//
// The package is for the components of a node. It is not internal only because they have no common parent directory.
package files
