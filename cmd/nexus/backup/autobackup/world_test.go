package autobackup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"filippo.io/age"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
	"github.com/hivellm/nexus/fsm"
)

var history = storage.History{ClusterID: "c-1", Epoch: 1}

// world is a cluster of three and its target, in virtual time.
type world struct {
	jump time.Duration // of the clocks, provisional
	*testing.T
	config   Config
	identity *age.X25519Identity
	nodes    []*node

	mu              sync.Mutex // guards all below, and the nodes' switches
	files           map[string][]byte
	puts            int
	oldest, applied uint64
	founded         int64
	protection      time.Duration // of the retention policy
	written         map[string]time.Time
}

// node is a Node, and its way to the target.
type node struct {
	*world
	number int
	keeper *Keeper
	stop   func()

	leads, cutOff, hung, stale, damaged bool
}

// inWorld runs a test with an hourly schedule, in which node 0 leads and a backup takes 30 s.
func inWorld(t *testing.T, change func(*Config), test func(*world)) {
	var batch backup.Batch // the shared codecs make channels at their first use, which must not belong to a bubble
	batch.Add(&fsm.Entry{Index: 1})
	if err := backup.ReadBatch(bytes.NewReader(batch.Bytes()), 1, 1, func(*fsm.Entry) error { return nil }); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		w := &world{T: t, files: map[string][]byte{}, written: map[string]time.Time{}, oldest: 1, applied: 5, founded: 1}
		//lint:ignore SA1019 Operators have such keys.
		w.identity, _ = age.GenerateX25519Identity()
		w.config = Config{
			Schedule: func(last time.Time) time.Time { return last.Add(time.Hour) }, Retention: 24 * time.Hour, Archive: true,
			Recipients: []age.Recipient{w.identity.Recipient()}, KeyTag: func(string) (string, error) { return "0000000a", nil },
			Logger: slog.New(slog.DiscardHandler),
		}
		if change != nil {
			change(&w.config)
		}
		for number := range 3 {
			w.nodes = append(w.nodes, &node{world: w, number: number, leads: number == 0})
		}
		w.each((*node).start)
		defer w.each(func(n *node) { n.stop() })
		test(w)
	})
}

func (w *world) each(do func(*node)) {
	for _, n := range w.nodes {
		do(n)
	}
}

func (w *world) set(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

// write lets time pass with an entry in each second.
func (w *world) write(d time.Duration) {
	for range d / time.Second {
		w.set(func() { w.applied++ })
		time.Sleep(time.Second)
	}
}

func (w *world) log() storage.Log { return storage.Log{Store: &node{world: w}, History: history} }

func (w *world) backups() []storage.Backup {
	listing, _ := w.log().Store.List(w.Context(), "", "")
	return slices.DeleteFunc(storage.Backups(listing), func(b storage.Backup) bool { return b.History != history })
}

func (w *world) wantBackups(count int) []storage.Backup {
	w.Helper()
	backups := w.backups()
	if len(backups) != count {
		w.Fatalf("got %d backups, want %d: %v", len(backups), count, backups)
	}
	return backups
}

// wantLogAfter waits for the archive, and checks that it has every entry after a backup and that the nodes say so.
func (w *world) wantLogAfter(b storage.Backup, nodes ...*node) {
	w.Helper()
	now := time.Now()
	time.Sleep(storage.ArchiveInterval + 2*pollEvery)
	last := b.Index
	reader, err := w.log().NewReader(w.Context(), last, []age.Identity{w.identity})
	if reader != nil {
		err = reader.Entries(last, func(e *fsm.Entry) error {
			if last++; e.Index != last || string(e.Data) != fmt.Sprint(last) {
				return fmt.Errorf("got %+v", e)
			}
			return nil
		})
	}
	if applied := w.nodes[0].Applied(); err != nil || last != applied {
		w.Fatalf("the archive goes from %d to %d of %d: %v", b.Index, last, applied, err)
	}
	for _, n := range nodes {
		if status := n.keeper.Status(); status.Restorable.Before(now) || status.Error != "" {
			w.Fatalf("at %v node %d says %+v", now, n.number, status)
		}
	}
}

func (n *node) start() {
	config := n.config
	config.Node, config.Store = n, n
	n.keeper = New(config)
	ctx, cancel := context.WithCancel(n.Context())
	var running sync.WaitGroup
	running.Go(func() { n.keeper.Run(ctx) })
	n.stop = func() {
		began := time.Now()
		cancel()
		if running.Wait(); time.Since(began) > lastCallTimeout {
			n.Errorf("node %d took %v to stop", n.number, time.Since(began))
		}
	}
}

// kill stops a node without a last word to the target.
func (n *node) kill() {
	n.set(func() { n.cutOff, n.leads = true, false })
	n.stop()
}

func locked[T any](n *node, field *T) T {
	n.mu.Lock()
	defer n.mu.Unlock()
	return *field
}

func (n *node) ID() string                  { return fmt.Sprint(n.number) }
func (n *node) History() storage.History    { return history }
func (n *node) Applied() uint64             { return locked(n, &n.applied) }
func (n *node) FirstIndex() (uint64, error) { return locked(n, &n.oldest), nil }

func (n *node) OperatorKeyTimes() []int64 { return []int64{locked(n, &n.founded)} }

func (n *node) SettledTime() time.Time { return time.Now().Add(-locked(n, &n.jump)) }

func (n *node) Rank() int {
	if locked(n, &n.leads) {
		return 0
	}
	return max(1, n.number)
}

func (n *node) Confirm(context.Context) error {
	if locked(n, &n.stale) {
		return errors.New("no leader")
	}
	return nil
}

func (n *node) Entries(first, last uint64, visit func(*fsm.Entry) error) (err error) {
	if first < locked(n, &n.oldest) {
		return errors.New("compacted")
	}
	for index := first; index <= last && err == nil; index++ {
		err = visit(&fsm.Entry{Index: index, Term: 1, Data: fmt.Append(nil, index)})
	}
	return err
}

func (n *node) Backup(ctx context.Context, store func(backup.Header, func(io.Writer) error) error) error {
	if locked(n, &n.damaged) {
		return fsm.ErrDamaged
	}
	return store(backup.Header{Index: n.Applied(), Time: time.Now().Truncate(time.Millisecond)}, func(out io.Writer) error {
		sleep(ctx, 30*time.Second)
		_, err := fmt.Fprint(out, "backup")
		return errors.Join(err, ctx.Err())
	})
}

// reach runs an operation on the target's files.
func (n *node) reach(ctx context.Context, do func()) error {
	if locked(n, &n.hung) {
		sleep(ctx, 30*time.Second)
		return errors.New("no answer")
	}
	if locked(n, &n.cutOff) {
		return errors.New("unreachable")
	}
	n.set(do)
	return nil
}

// change is reach for an operation that the retention policy may forbid.
func (n *node) change(ctx context.Context, name string, do func()) (refused error) {
	err := n.reach(ctx, func() {
		if n.files[name] != nil && time.Since(n.written[name]) < n.protection {
			refused = storage.ErrRetained
		} else {
			do()
		}
	})
	return errors.Join(err, refused)
}

func (n *node) Path(name string) string { return "target/" + name }

func (n *node) List(ctx context.Context, dir, after string) (list []storage.Entry, err error) {
	err = n.reach(ctx, func() {
		for _, path := range slices.Sorted(maps.Keys(n.files)) {
			rest, inside := strings.CutPrefix(path, strings.TrimPrefix(dir+"/", "/"))
			if name, _, isDir := strings.Cut(rest, "/"); inside && name > after {
				list, after = append(list, storage.Entry{Name: name, Size: int64(len(n.files[path])), IsDir: isDir}), name
			}
		}
	})
	return list, err
}

func (n *node) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	var content []byte
	err := n.reach(ctx, func() { content = n.files[name] })
	if err == nil && content == nil {
		err = fs.ErrNotExist
	}
	return io.NopCloser(bytes.NewReader(content)), err
}

func (n *node) Put(ctx context.Context, name string, write func(io.Writer) error) error {
	var content bytes.Buffer
	if err := write(&content); err != nil {
		return err
	}
	if strings.Contains(name, "claim") { // of two claims at once, each node then reads back its own
		time.Sleep(time.Duration(n.number) * time.Millisecond)
	}
	return n.change(ctx, name, func() { n.files[name], n.written[name], n.puts = content.Bytes(), time.Now(), n.puts+1 })
}

func (n *node) Delete(ctx context.Context, name string) error {
	return n.change(ctx, name, func() { delete(n.files, name) })
}

func (n *node) Sweep(context.Context, string, func(string, time.Time) bool) error { return nil }
