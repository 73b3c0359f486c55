package bounds

import (
	"syscall"
	"time"
)

// userTime leaves out the system's time, which goes to receiving bodies and to page faults.
func userTime() time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		panic(err)
	}
	return time.Duration(usage.Utime.Nano())
}

// clocks has the time of the process, and how the runtime divides it between goroutines and the collector's background workers.
type clocks struct {
	user            time.Duration
	own, background float64
}

func readClocks() clocks {
	s := read("/cpu/classes/user:cpu-seconds", "/cpu/classes/gc/mark/assist:cpu-seconds", "/cpu/classes/gc/mark/dedicated:cpu-seconds", "/cpu/classes/gc/mark/idle:cpu-seconds")
	return clocks{userTime(), s[0].Value.Float64() + s[1].Value.Float64(), s[2].Value.Float64() + s[3].Value.Float64()}
}

// ownShareSince returns the share of the time that was not the background workers', which go through the memory of all tenants.
func (c clocks) ownShareSince(earlier clocks) float64 {
	own := c.own - earlier.own
	return own / (own + c.background - earlier.background)
}
