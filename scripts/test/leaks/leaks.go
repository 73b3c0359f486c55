package leaks

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
)

// probesEnd is far more than any timeout of a probe.
const probesEnd = 30 * time.Second

// Main runs the tests and exits. It fails if goroutines remain.
func Main(m *testing.M, options ...goleak.Option) {
	status := m.Run()
	if status == 0 {
		if err := find(options); err != nil {
			fmt.Fprintln(os.Stderr, "goroutines remain after the tests:", err)
			status = 1
		}
	}
	os.Exit(status)
}

// find returns the remaining goroutines once none of them is memberlist's. goleak.Find pauses between its attempts.
func find(options []goleak.Option) error {
	for deadline := time.Now().Add(probesEnd); ; {
		err := goleak.Find(options...)
		if err == nil || !strings.Contains(err.Error(), "hashicorp/memberlist.") || time.Now().After(deadline) {
			return err
		}
	}
}
