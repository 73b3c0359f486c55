//go:build linux

package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/client"
)

const (
	writeEvery   = 25 * time.Millisecond
	writeTimeout = 10 * time.Second
)

// writer creates numbered nodes, one at a time, with the Go client and its retries.
type writer struct {
	stop func()
	// paused is held during each write, so whoever holds it stops the writer.
	paused sync.Mutex

	mu           sync.Mutex // guards the rest
	acknowledged []int64
	failed       int           // writes that were not acknowledged within writeTimeout, since the last summary
	longest      time.Duration // between two acknowledgements, since the last summary
	lastError    error
}

func startWriter(c *client.Client) *writer {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	w := &writer{stop: func() { cancel(); running.Wait() }}
	running.Go(func() {
		last, every := time.Now(), time.Tick(writeEvery)
		for n := int64(0); ctx.Err() == nil; n++ {
			<-every
			w.paused.Lock()
			attempt, done := context.WithTimeout(context.Background(), writeTimeout)
			_, err := c.Query(attempt, "CREATE (:Write {n: $n})", client.Params{"n": n})
			done()
			w.mu.Lock()
			if err == nil {
				w.acknowledged, w.longest, last = append(w.acknowledged, n), max(w.longest, time.Since(last)), time.Now()
			} else {
				w.failed, w.lastError = w.failed+1, err
			}
			w.mu.Unlock()
			w.paused.Unlock()
		}
	})
	return w
}

// sofar returns the numbers of the acknowledged writes.
func (w *writer) sofar() []int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.acknowledged
}

// summarize waits for one more acknowledgement, prints the figures since the last call, and fails the check if a write failed
// although the cluster should have been available.
func (w *writer) summarize(available bool) {
	before := len(w.sofar())
	await("a write", func() error { return expect(len(w.sofar()) > before, "none is acknowledged") })
	w.mu.Lock()
	defer w.mu.Unlock()
	fmt.Printf("   %d writes acknowledged so far; %d failed; longest pause %.2f s\n", len(w.acknowledged), w.failed, w.longest.Seconds())
	require(!available || w.failed == 0, "a write failed: %v", w.lastError)
	w.failed, w.longest = 0, 0
}

// requireWrites fails the check unless a node has each of the given writes, and no write twice.
func requireWrites(c *client.Client, writes []int64) {
	result := must(c.Query(context.Background(), "MATCH (w:Write) RETURN w.n AS n", nil))
	stored := map[int64]bool{}
	for _, record := range result.Records {
		n := must(client.Get[int64](record, "n"))
		require(!stored[n], "write %d was applied twice", n)
		stored[n] = true
	}
	for _, n := range writes {
		require(stored[n], "the acknowledged write %d is lost", n)
	}
}
