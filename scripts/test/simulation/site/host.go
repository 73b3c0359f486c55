package site

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing/synctest"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/node"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/files"
)

const (
	firstPort, portsOfHost = 1014, 10

	// DiskBytes is the size of a disk, ReserveBytes its disk.reserve, and AuditBytes its audit.max_bytes.
	DiskBytes, ReserveBytes, AuditBytes = 1 << 40, 1 << 20, 3 << 20
)

// Scale makes rare events frequent. Zero fields keep the product's values.
type Scale struct {
	// Level is the feature level at which a cluster is created.
	Level uint32
	// SnapshotEntries is the length of the log between snapshots.
	SnapshotEntries uint64
	// BudgetBytes is memory.budget, without its lower bound.
	BudgetBytes uint64
}

// Host is a machine for one node. Its methods are safe for concurrent use.
type Host struct {
	// Name is the name of the node, and Dir its data directory.
	Name, Dir string
	// Settings override those of nexus.toml, by their names there. They and Scale are read at each start.
	Settings map[string]string
	Scale    Scale

	site  *Site
	port  int
	ahead atomic.Int64
	space space
	hang  atomic.Pointer[timedHang]

	node   *node.Node         // guarded by site.switching; nil while stopped
	cancel context.CancelFunc // guarded by site.switching
	disk   *disk              // guarded by site.switching
	target string             // guarded by site.switching; its backup.target

	up, frozen bool // guarded by site.mu
	partition  int  // guarded by site.mu
}

// NewHost returns a host whose data directory will be in the given one.
func (s *Site) NewHost(name, parent string) *Host {
	s.mu.Lock()
	defer s.mu.Unlock()
	h := &Host{Name: name, Dir: filepath.Join(parent, name), site: s, port: firstPort + portsOfHost*len(s.hosts)}
	s.hosts = append(s.hosts, h)
	return h
}

func (h *Host) String() string { return h.Name }

// Address is where the node serves HTTP.
func (h *Host) Address() string { return fmt.Sprintf("127.0.0.1:%d", h.port) }

// BoltAddress is where it serves Bolt.
func (h *Host) BoltAddress() string { return fmt.Sprintf("127.0.0.1:%d", h.port+4) }

// Spec is the node as "nexus cluster init" takes it.
func (h *Host) Spec() string { return fmt.Sprintf("%s=127.0.0.1:%d", h.Name, h.port+2) }

// SetClock sets how far the wall clock is ahead.
func (h *Host) SetClock(ahead time.Duration) { h.ahead.Store(int64(ahead)) }

// Start starts the node unless it runs. It does not wait for a leader.
func (h *Host) Start() error {
	defer h.site.lock()()
	if h.node != nil {
		return nil
	}
	settings, err := h.loadSettings()
	if err != nil {
		return err
	}
	h.disk = newDisk(h.Dir)
	h.target = settings.Backup.Target
	errorLog := &apitest.Logged{}
	env := h.environment(errorLog)
	h.site.changeLinks(func() { h.up = true })
	if settings.Gossip.Listen != "" {
		port, err := h.listen("tcp", settings.Gossip.Listen)
		if err != nil {
			return err
		}
		env.Gossip = h.site.gossip.Transport(port, h.dial, func(address string) bool {
			_, _, delivers := h.site.route(h, address)
			return delivers
		})
	}
	logger := slog.New(slog.NewMultiHandler(h.site.log, slog.NewTextHandler(errorLog, &slog.HandlerOptions{Level: slog.LevelError})))
	ctx, cancel := context.WithCancel(context.Background())
	h.cancel = cancel
	if h.node, err = node.Start(ctx, settings, node.Release{Version: "test"}, logger.With("host", h.Name), env); err != nil {
		h.release()
		if env.Gossip != nil {
			_ = env.Gossip.Shutdown()
		}
	}
	return err
}

func (h *Host) loadSettings() (*config.Config, error) {
	variables, file := map[string]string{}, filepath.Join(h.Dir, provision.FileConfig)
	for name, value := range h.Settings {
		variables["NEXUS_"+strings.ToUpper(strings.ReplaceAll(name, ".", "_"))] = value
	}
	if h.Settings["mode"] == config.ModeStandalone {
		file, variables["NEXUS_DATA_DIR"], variables["NEXUS_HTTP_LISTEN"] = "", h.Dir, h.Address()
	}
	c, err := config.Load(file, func(name string) (string, bool) { return variables[name], variables[name] != "" }, nil)
	if err == nil {
		c.DiskReserve, c.MemoryBudget = ReserveBytes, 256<<20
	}
	return c, err
}

func (h *Host) environment(errorLog fmt.Stringer) node.Environment {
	return node.Environment{
		Listen: h.listen, Dial: h.dial, Hub: &http.Transport{DialContext: h.dial},
		Now:        func() time.Time { return time.Now().Add(time.Duration(h.ahead.Load())) },
		Files:      files.System{}.With(h.disk.intercept).With(h.limitSpace).With(h.delayCall),
		Store:      fsm.StoreOptions{CacheBytes: 1 << 20, MemTableBytes: 256 << 10},
		Processors: func() int { return 2 }, LimitMemory: func(uint64, *slog.Logger) {},
		Exit: func(code int) { panic(fmt.Sprintf("%s exits with %d: %s", h.Name, code, errorLog)) },
		Overrides: node.Overrides{
			Audit: func(c *audit.Config) { c.MaxBytes = AuditBytes },
			Machine: func(c *fsm.Config) {
				c.Cache.MinBytes, c.MemoryBudgetBytes = 4<<10, cmp.Or(h.Scale.BudgetBytes, c.MemoryBudgetBytes)
			},
			Raft:    h.overrideRaft,
			Applier: func(m *fsm.StateMachine) raft.Machine { return observedMachine{m, h.site} },
			Service: func(c *api.Config) {
				c.DigestEvery, c.ScrubEvery, c.AuditHeadsEvery = 3*time.Second, time.Minute, 20*time.Second
				c.IssuerTransport = &http.Transport{DialContext: h.dial, DisableKeepAlives: true}
			},
		},
	}
}

func (h *Host) overrideRaft(c *raft.Config) {
	c.Knobs.SnapshotEntries = h.Scale.SnapshotEntries
	c.Knobs.DelayWrite = h.delayLog
	if encode, level := c.ClusterInit, h.Scale.Level; encode != nil && level != 0 {
		c.ClusterInit = func(term uint64, _ uint32) []byte { return encode(term, level) }
	}
}

// Terminate stops the node as SIGTERM does.
func (h *Host) Terminate() error {
	defer h.site.lock()()
	if h.node == nil {
		return nil
	}
	defer h.release()
	return h.node.Stop(context.Background())
}

// Crash ends nodes at one instant, as SIGKILL does, or as a loss of power, which also drops what was not synced.
func (s *Site) Crash(losePower bool, hosts ...*Host) (err error) {
	defer s.lock()()
	hosts = slices.DeleteFunc(slices.Clone(hosts), func(h *Host) bool { return h.node == nil })
	s.changeLinks(func() {
		for _, h := range hosts {
			h.up = false
		}
	})
	synctest.Wait()
	for _, h := range hosts {
		err = errors.Join(err, h.disk.copyTree(h.Dir, h.Dir+".crashed", losePower))
	}
	targets := s.unusedTargets(hosts)
	for _, target := range targets {
		err = errors.Join(err, newDisk(target).copyTree(target, target+".crashed", false))
	}
	for _, h := range hosts {
		h.ResumeDisk()
	}
	synctest.Wait() // hashicorp/raft never answers an entry that is committed while it shuts down, which would leave a goroutine behind
	for _, h := range hosts {
		h.abandon()
		err = errors.Join(err, os.RemoveAll(h.Dir), os.Rename(h.Dir+".crashed", h.Dir))
	}
	for _, target := range targets {
		err = errors.Join(err, os.RemoveAll(target), os.Rename(target+".crashed", target))
	}
	return err
}

// unusedTargets returns the backup targets to which only crashed nodes write. Such a node runs on while it is abandoned: if it is the
// only voter, it commits a write that had waited for the disk, and archives it. So these targets go back to the instant of the crash too.
func (s *Site) unusedTargets(crashed []*Host) (targets []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, h := range crashed {
		inUse := slices.ContainsFunc(s.hosts, func(other *Host) bool { return other.up && other.target == h.target })
		if !inUse && inodeOf(h.target) != 0 && !slices.Contains(targets, h.target) {
			targets = append(targets, h.target)
		}
	}
	return targets
}

// Destroy ends the node without a word to the others. Its directory must not be used again.
func (h *Host) Destroy() {
	defer h.site.lock()()
	if h.node != nil {
		h.site.changeLinks(func() { h.up = false })
		h.abandon()
	}
}

// abandon ends the goroutines of a node that is cut off.
func (h *Host) abandon() {
	h.ResumeDisk()
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	h.cancel()
	_ = h.node.Stop(ended) // nothing that it does has an effect
	h.release()
}

func (h *Host) release() {
	h.cancel()
	h.site.changeLinks(func() { h.up = false })
	h.disk.close()
	h.node = nil
}

// observedMachine notes the kinds of the commands that are applied.
type observedMachine struct {
	*fsm.StateMachine
	site *Site
}

// ApplyBatch implements hraft.BatchingFSM.
func (m observedMachine) ApplyBatch(entries []*hraft.Log) []any {
	for _, entry := range entries {
		if commands, err := command.Unpack(entry.Data); err == nil && entry.Type == hraft.LogCommand {
			for _, encoded := range commands {
				m.site.see(fmt.Sprint("command ", command.KindOf(encoded)))
			}
		}
	}
	defer m.site.notePeaks(m.StateMachine.Registry)
	return m.StateMachine.ApplyBatch(entries)
}
