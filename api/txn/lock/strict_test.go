package lock

import (
	"context"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// attempt reports whether an attempt that wants some keys counts. meanwhile happens while it runs.
func attempt(o *Owner, meanwhile func(), keys ...Key) bool {
	o.Watch()
	o.Begin()
	for _, key := range keys {
		o.Want(key)
	}
	meanwhile()
	return o.Try()
}

// applies runs a single statement that writes some keys, and reports whether it could.
func applies(table *Table, keys ...Key) bool {
	o := table.Statement().Strict()
	o.Pin()
	defer o.Unpin()
	defer o.Applied()
	o.Begin()
	for _, key := range keys {
		o.Want(key)
	}
	return o.Try()
}

func TestStrict_AttemptSeesWhatHoldersCommitted(t *testing.T) {
	many := make([]Key, maxMissed+1)
	for i := range many {
		many[i] = Key(10 + i)
	}
	for name, one := range map[string]struct {
		released []Key
		counts   bool
	}{"another key": {[]Key{3}, true}, "its key": {[]Key{3, 2}, false}, "too many keys": {many, false}} {
		table := NewTable(&Settings{})
		o := table.Transaction().Strict()
		if got := attempt(o, func() { applies(table, one.released...) }, 2, 1); got != one.counts {
			t.Errorf("%s was released: the attempt counts = %t", name, got)
		}
		if one.counts {
			continue
		}
		if err := o.Wait(t.Context(), query(1)); err != nil || !attempt(o, func() { applies(table, many...) }, 2, 1) {
			t.Errorf("%s was released: the second attempt does not count: %v", name, err)
		}
	}
}

func TestStrict_PinnedWriteKeepsItsLocks(t *testing.T) {
	inBubble(t, func(t *testing.T, ctx context.Context, table *Table) {
		write := table.Statement().Strict()
		write.Pin()
		started(ctx, write, 1)
		write.Release()
		next := started(ctx, table.Transaction().Strict(), 1)
		want(t, "while the write may be applied", ended(next), false)
		write.Unpin()
		want(t, "afterwards", ended(next), true)
		if write.Pin() {
			t.Error("a released owner was pinned")
		}
	})
}

func TestStrict_OvertakenStatementRunsAlone(t *testing.T) {
	inBubble(t, func(t *testing.T, ctx context.Context, table *Table) {
		o, runs := table.Transaction().Strict(), Key(1)
		for ; !attempt(o, func() { applies(table, runs) }, runs); runs++ {
			if err := o.Wait(ctx, query(1)); err != nil {
				t.Fatal(err)
			}
		}
		if runs != aloneAfter+1 || !applies(table, 100) {
			t.Errorf("attempt %d counts, want %d, and that others write again", runs, aloneAfter+1)
		}
	})
}

// TestStrict_LoneAttemptsLetOthersPass: statements that run alone one after another all have earlier tickets than a later writer.
func TestStrict_LoneAttemptsLetOthersPass(t *testing.T) {
	const takes = 20 * time.Millisecond
	inBubble(t, func(t *testing.T, ctx context.Context, table *Table) {
		var workers sync.WaitGroup
		defer workers.Wait()
		for i := range 30 {
			o, key := table.Transaction().Strict(), Key(i+1)
			o.waits.overtaken = aloneAfter
			attempt(o, func() { o.missed.add([]Key{key}) }, key)
			workers.Go(func() {
				defer o.Release()
				if err := o.Wait(ctx, query(1)); err != nil || !attempt(o, func() { <-time.After(takes) }, key) {
					t.Errorf("a lone attempt has failed: %v", err)
				}
			})
		}
		synctest.Wait()
		began, writer := time.Now(), table.Statement().Strict()
		defer writer.Release()
		if err := acquire(ctx, writer, 100); err != nil || time.Since(began) > takes {
			t.Errorf("the writer has waited for %v (%v), want one attempt's %v", time.Since(began), err, takes)
		}
	})
}

// TestStrict_LoneAttemptOutwaitsTheHolders: a worker holds a key of the lone attempt, and would be followed by others for ever.
func TestStrict_LoneAttemptOutwaitsTheHolders(t *testing.T) {
	inBubble(t, func(t *testing.T, ctx context.Context, table *Table) {
		o, worker, next := table.Transaction().Strict(), table.Transaction().Strict(), table.Transaction().Strict()
		started(ctx, worker, 2)
		o.waits.overtaken = aloneAfter
		attempt(o, func() { applies(table, 1) }, 1)
		if err := o.Wait(ctx, query(1)); err != nil || attempt(o, func() {}, 1, 2) {
			t.Fatalf("the lone attempt has passed the worker (%v)", err)
		}
		waited := make(chan error, 1)
		go func() { waited <- o.Wait(ctx, query(1)) }()
		synctest.Wait()
		later := started(ctx, next, 3)
		want(t, "the worker's next statement and a newcomer", ended(started(ctx, worker, 4), later), true, false)
		worker.Release()
		if err := <-waited; err != nil || !attempt(o, func() {}, 1, 2) {
			t.Errorf("the second lone attempt has failed (%v)", err)
		}
		want(t, "the newcomer", ended(later), true)
	})
}

// TestStrict_HolderPassesALargeRequestAtOnce counts allocations, which each walk over the request's keys has.
func TestStrict_HolderPassesALargeRequestAtOnce(t *testing.T) {
	inBubble(t, func(t *testing.T, ctx context.Context, table *Table) {
		first, second, bulk := table.Transaction().Strict(), table.Transaction().Strict(), table.Transaction().Strict()
		keys := make([]Key, 2000)
		for i := range keys {
			keys[i] = Key(i + 1)
		}
		started(ctx, first, 1)
		started(ctx, second, 2)
		started(ctx, bulk, keys...)
		defer bulk.Release()
		first.Release() // the bulk request insists from now on
		allocations := testing.AllocsPerRun(1, func() {
			if !attempt(second, func() {}, keys[2:]...) {
				t.Error("the holder does not pass the request that waits for it")
			}
			second.Undo()
		})
		if allocations > float64(len(keys)/4) {
			t.Errorf("got %v allocations for %d keys", allocations, len(keys))
		}
	})
}

// TestStrict_OvertakenStatementFails: each attempt wants a key that a later transaction has taken during the wait before.
func TestStrict_OvertakenStatementFails(t *testing.T) {
	for run, most := range map[time.Duration]Key{0: MaxRuns, maxAlone: aloneAfter + 3} {
		inBubble(t, func(t *testing.T, ctx context.Context, table *Table) {
			o, holder := table.Transaction().Strict(), table.Transaction().Strict()
			started(ctx, holder, 1)
			for runs := Key(1); !attempt(o, func() { time.Sleep(run) }, runs); runs++ {
				waited := make(chan error, 1)
				go func() { waited <- o.Wait(ctx, query(1)) }()
				if ended(waited)[0] {
					if err := <-waited; err != ErrStarved || runs != most {
						t.Errorf("got %v after %d attempts of %v, want %d", err, runs, run, most)
					}
					return
				}
				<-time.After(maxAlone) // the table is open again
				next := table.Transaction().Strict()
				want(t, "a statement beside the wait", ended(started(ctx, next, runs+1)), true)
				holder.Release()
				holder = next
				<-waited
			}
			t.Error("an attempt counts")
		})
	}
}

func TestStrict_HasNoUnprotectedWrite(t *testing.T) {
	for name, owner := range map[string]func(*Table) *Owner{"transaction": (*Table).Transaction, "statement": (*Table).Statement} {
		table, keys := NewTable(&Settings{}), make([]Key, MaxHeld+1)
		for i := range keys {
			keys[i] = Key(i)
		}
		large, other := owner(table).Strict(), table.Transaction().Strict()
		if !attempt(large, func() {}, keys...) || attempt(other, func() {}, MaxHeld) {
			t.Errorf("the last key of a large %s is not locked", name)
		}
		if large.Release(); !attempt(other, func() {}, MaxHeld) {
			t.Errorf("the last key of a large %s stays locked", name)
		}
	}
}

// TestStrict_RequestForTwoBusyKeysIsGranted: each key passes from one holder of other locks to the next, so that one is always held.
func TestStrict_RequestForTwoBusyKeysIsGranted(t *testing.T) {
	inBubble(t, func(t *testing.T, ctx context.Context, table *Table) {
		own := Key(100)
		worker := func(key Key) (*Owner, chan error) {
			o := table.Transaction().Strict()
			own++
			started(ctx, o, own)
			return o, started(ctx, o, key)
		}
		first, _ := worker(1)
		second, _ := worker(2)
		both := started(ctx, table.Statement().Strict(), 1, 2)
		_, next := worker(1)
		first.Release()
		want(t, "after the first key", ended(both, next), false, false)
		want(t, "a holder that the request waits for", ended(started(ctx, second, 1)), true)
		second.Release()
		want(t, "after the second key", ended(both, next), true, false)
		table.Close(ErrReleased)
	})
}

func TestStrict_WaitForAnIdleHolderKeepsNoOtherKey(t *testing.T) {
	inBubble(t, func(t *testing.T, ctx context.Context, table *Table) {
		started(ctx, table.Transaction().Strict(), 2)
		both := started(ctx, table.Statement().Strict(), 1, 2)
		want(t, "a writer of the free key", ended(both, started(ctx, table.Transaction().Strict(), 1)), false, true)
		table.Close(ErrReleased)
	})
}

// TestStrict_NobodyWaitsForever: the owners have no bound, so a cycle that is not found would stop the bubble.
func TestStrict_NobodyWaitsForever(t *testing.T) {
	inBubble(t, func(t *testing.T, ctx context.Context, table *Table) {
		var clients sync.WaitGroup
		for seed := range uint64(12) {
			clients.Go(func() {
				r := rand.New(rand.NewPCG(seed, 2))
				for range 300 {
					o, statements := table.Statement().Strict(), 1
					if r.IntN(4) > 0 {
						o, statements = table.Transaction().Strict(), 1+r.IntN(3)
					}
					for range statements {
						if acquire(ctx, o, []Key{Key(r.IntN(12)), Key(r.IntN(12)), probeBit | Key(r.IntN(12))}[:1+r.IntN(3)]...) != nil {
							break
						}
						time.Sleep(time.Duration(r.IntN(100)) * time.Microsecond)
					}
					o.Release()
				}
			})
		}
		clients.Wait()
		if left := table.entries() + len(table.requests); left != 0 {
			t.Errorf("%d entries are left", left)
		}
	})
}

// TestStrict_GrantedShareIsKept: a commit passes a request that waits for it through the queue. Once granted, it is in no queue.
func TestStrict_GrantedShareIsKept(t *testing.T) {
	inBubble(t, func(t *testing.T, ctx context.Context, table *Table) {
		commit, holder := table.Transaction().Strict(), table.Transaction().Strict()
		started(ctx, commit, 9)
		started(ctx, holder, 1)
		started(ctx, table.Transaction().Strict(), 2)
		started(ctx, table.Transaction().Strict(), 1, 2)
		holder.Release() // the request for both keys insists
		commit.BeginCommit()
		commit.ticket, commit.held, commit.granted, table.shared = 100, append(commit.held, 1), true, map[Key]int{1: 1}
		if commit.Want(1); !commit.Try() {
			t.Error("the commit has lost the share that it was granted")
		}
		table.Close(ErrReleased)
	})
}
