//go:build !linux

package node

// machineMemory returns the memory available to this process in bytes; 0 means unknown.
func machineMemory() int64 { return 0 }
