package lock

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

type query uint64

func (q query) Number() uint64          { return uint64(q) }
func (query) Block(*Owner, int64) error { return nil }
func (query) Unblock()                  {}

// acquire runs a statement that writes some keys.
func acquire(ctx context.Context, o *Owner, keys ...Key) error {
	for {
		o.Begin()
		for _, key := range keys {
			o.Want(key)
		}
		if o.Try() {
			o.Keep()
			return nil
		}
		if err := o.Wait(ctx, query(1)); err != nil {
			o.Undo()
			return err
		}
	}
}

// started runs acquire until it ends or waits.
func started(ctx context.Context, o *Owner, keys ...Key) chan error {
	done := make(chan error, 1)
	go func() { done <- acquire(ctx, o, keys...) }()
	synctest.Wait()
	return done
}

// ended returns which of some statements have ended.
func ended(statements ...chan error) (list []bool) {
	synctest.Wait()
	for _, done := range statements {
		list = append(list, len(done) > 0)
	}
	return list
}

func want(t *testing.T, what string, got []bool, wanted ...bool) {
	t.Helper()
	if !slices.Equal(got, wanted) {
		t.Fatalf("%s: these have ended: %v, want %v", what, got, wanted)
	}
}

func inBubble(t *testing.T, test func(t *testing.T, ctx context.Context, table *Table)) {
	synctest.Test(t, func(t *testing.T) { test(t, t.Context(), NewTable(&Settings{Wait: DefaultWait})) })
}

func TestTable_FirstComeFirstServed(t *testing.T) {
	inBubble(t, func(t *testing.T, ctx context.Context, table *Table) {
		holder, second, s1, s2, last, late := table.Transaction(), table.Transaction(), table.Statement(), table.Statement(), table.Transaction(), table.Statement()
		want(t, "a free key", ended(started(ctx, holder, 1)), true)
		all := []chan error{started(ctx, second, 1, 2), started(ctx, s1, 2), started(ctx, s2, 1), started(ctx, last, 1)}
		want(t, "a held key, and one that an earlier request wants", ended(all...), false, false, false, false)
		holder.Release()
		want(t, "after the holder", ended(all...), true, false, false, false)
		second.Release()
		want(t, "single statements share", ended(all...), true, true, true, false)
		behind := started(ctx, late, 1)
		want(t, "a statement behind a waiting transaction", ended(behind), false)
		s2.Release()
		want(t, "after the statements", ended(all[3], behind), true, false)
		last.Release()
		want(t, "at last", ended(behind), true)
	})
}

func TestTable_EndsOneTransactionOfACycle(t *testing.T) {
	inBubble(t, func(t *testing.T, ctx context.Context, table *Table) {
		owners := []*Owner{table.Transaction(), table.Transaction(), table.Transaction()}
		for i, o := range owners {
			started(ctx, o, Key(i))
		}
		a, b := started(ctx, owners[0], 1), started(ctx, owners[1], 2)
		if err := acquire(ctx, owners[2], 0); err != ErrDeadlock {
			t.Fatalf("closing the cycle: got %v", err)
		}
		owners[2].Release()
		want(t, "the others", ended(a, b), false, true)
		owners[1].Release()
		want(t, "the first", ended(a), true)
	})
}

func TestTable_AHolderPassesWhoWaitsForIt(t *testing.T) {
	inBubble(t, func(t *testing.T, ctx context.Context, table *Table) {
		holder := table.Transaction()
		started(ctx, holder, 1)
		both := started(ctx, table.Transaction(), 1, 2)
		if err := acquire(ctx, holder, 2); err != nil || table.settings.Waits.Load() != 1 {
			t.Fatalf("got %v after %d waits, want no wait of the holder", err, table.settings.Waits.Load())
		}
		holder.Release()
		want(t, "the waiter", ended(both), true)
	})
}

func TestOwner_WaitsForAnIdleHolderOnce(t *testing.T) {
	inBubble(t, func(t *testing.T, ctx context.Context, table *Table) {
		idle, began := table.Transaction(), time.Now()
		started(ctx, idle, 1, 2, 3)
		for key := range Key(3) {
			if err := acquire(ctx, table.Statement(), key+1); err != nil {
				t.Fatal(err)
			}
		}
		if took := time.Since(began); took != DefaultWait || idle.Status().Held != 0 {
			t.Errorf("three statements took %v and left %d locks, want %v and none", took, idle.Status().Held, DefaultWait)
		}
	})
}

func TestOwner_WaitEnds(t *testing.T) {
	cause := errors.New("cause")
	for name, one := range map[string]struct {
		end  func(*Table, *Owner, context.CancelCauseFunc)
		want error
	}{
		"with its context": {func(_ *Table, _ *Owner, cancel context.CancelCauseFunc) { cancel(cause) }, cause},
		"with the term":    {func(table *Table, _ *Owner, _ context.CancelCauseFunc) { table.Close(cause) }, cause},
		"with its owner":   {func(_ *Table, o *Owner, _ context.CancelCauseFunc) { o.Release() }, ErrReleased},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, ctx context.Context, table *Table) {
				started(ctx, table.Transaction(), 1)
				own, cancel := context.WithCancelCause(ctx)
				defer cancel(nil)
				waiter := table.Transaction()
				done := started(own, waiter, 1, 2)
				behind := started(ctx, table.Transaction(), 2)
				one.end(table, waiter, cancel)
				want(t, "the waiter, and one that only stood behind it", ended(done, behind), true, true)
				if err := <-done; !errors.Is(err, one.want) {
					t.Errorf("got %v, want %v", err, one.want)
				}
			})
		})
	}
}

func TestOwner_IsBounded(t *testing.T) {
	o := NewTable(&Settings{}).Transaction()
	for round := range Key(2) {
		o.Begin()
		for i := range Key(2 * MaxHeld) {
			o.Want(round<<32 + i)
		}
		if len(o.wanted) > MaxHeld || !o.Try() {
			t.Fatalf("%d keys are wanted", len(o.wanted))
		}
		o.Keep()
	}
	if held := o.Status().Held; held != MaxHeld {
		t.Errorf("%d locks are held, want %d", held, MaxHeld)
	}
}

// TestTable_Excludes: random transactions and statements never hold a key together, never wait for the bound, and leave nothing behind.
func TestTable_Excludes(t *testing.T) {
	inBubble(t, func(t *testing.T, ctx context.Context, table *Table) {
		const transaction = 1 << 20
		var users [8]atomic.Int64
		var clients sync.WaitGroup
		for seed := range uint64(16) {
			clients.Go(func() {
				r := rand.New(rand.NewPCG(seed, 1))
				for range 200 {
					o, weight, statements := table.Statement(), int64(1), 1
					if r.IntN(3) > 0 {
						o, weight, statements = table.Transaction(), transaction, 1+r.IntN(3)
					}
					held := map[Key]bool{}
					for range statements {
						keys := []Key{Key(r.IntN(len(users))), Key(r.IntN(len(users)))}[:1+r.IntN(2)]
						if acquire(ctx, o, keys...) != nil {
							break
						}
						for _, key := range keys {
							if held[key] {
								continue
							}
							held[key] = true
							if now := users[key].Add(weight); now > transaction {
								t.Errorf("key %d has a transaction and another holder", key)
							}
						}
						time.Sleep(time.Duration(r.IntN(100)) * time.Microsecond)
					}
					for key := range held {
						users[key].Add(-weight)
					}
					o.Release()
				}
			})
		}
		clients.Wait()
		s := table.settings
		if s.Expired.Load() != 0 || s.Waits.Load() == 0 || s.Deadlocks.Load() == 0 || s.Waiting.Load() != 0 {
			t.Errorf("%d waits, %d expired, %d deadlocks, %d waiting", s.Waits.Load(), s.Expired.Load(), s.Deadlocks.Load(), s.Waiting.Load())
		}
		if left := len(table.exclusive) + len(table.shared) + len(table.queues); left != 0 {
			t.Errorf("%d entries are left", left)
		}
	})
}
