// Package supervise ends a command whose work cannot end by itself, and removes its temporary files.
//
// Two things block work for good. The store retries a failed write forever, and even closing it waits for that write. And a
// read of a pipe or a terminal does not notice that its context has ended. In both cases [Run] abandons the work, so it is
// only for a process that exits afterwards.
//
// Invariant: abandoned work publishes nothing, if it publishes through [Supervisor.Commit]. For the files that it had open,
// being abandoned is a crash.
//
// It must never know what a command does.
package supervise
