package running

import "syscall"

// yieldThread lets other threads that wait for this processor run first.
func yieldThread() { _, _, _ = syscall.Syscall(syscall.SYS_SCHED_YIELD, 0, 0, 0) } // never fails
