//go:build race

package tcp

import (
	"runtime"
	"syscall"
	"unsafe"
)

// The race detector sees nothing of a raw system call. Package syscall tells it that every write happens before every later
// read, by a variable that only its Read and Write can reach. So these make such a call that transfers nothing.

func raceSending(data []byte) {
	runtime.RaceReadRange(unsafe.Pointer(unsafe.SliceData(data)), len(data))
	_, _ = syscall.Write(-1, nil)
}

func raceReceived(fd uintptr, data []byte) {
	runtime.RaceWriteRange(unsafe.Pointer(unsafe.SliceData(data)), len(data))
	_, _ = syscall.Read(int(fd), nil) // it must succeed to count
}
