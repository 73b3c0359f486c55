//go:build system

package upgrade

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// cellsRelease is the commit of 0.23.0, whose binary writes the cells.
const cellsRelease = "cf3d58e783d5"

// storedCells is a home and the cell east, of one node each, with what each key must get.
type storedCells struct {
	t          *testing.T
	ctx        context.Context
	home, east *cluster.Cluster
	published  bool   // the contract of HiveHub
	lost       string // the id of the tenant that east loses
	callers    map[string]*cluster.Client
	want       map[string]string // by caller: the stored name, or the status of the error
}

// TestStoredCells lets 0.23.0 fill two cells, kills them, and opens their folders with this release.
func TestStoredCells(t *testing.T) {
	old, current := release(t, cellsRelease), thisRelease(t)
	for _, contract := range []string{"extended", "published"} {
		t.Run(contract, func(t *testing.T) {
			s := &storedCells{t: t, published: contract == "published", callers: map[string]*cluster.Client{}, want: map[string]string{}}
			s.home = cluster.New(t, cluster.Options{Nodes: 1, Binary: old, Hub: true, Published: s.published})
			s.ctx = cluster.Within(t, 10*time.Minute)
			export := s.fill(old)
			s.check("before the kill")
			before := s.state(old)
			for _, n := range s.home.AllNodes() {
				must(t, n.Kill())
			}
			for _, n := range s.home.AllNodes() {
				must(t, n.Restart(s.ctx, current))
			}
			must(t, s.home.Ready(s.ctx), s.east.Ready(s.ctx))
			s.check("after the start")
			if after := s.state(old); after != before {
				t.Errorf("after the start: got\n%s\nwant\n%s", after, before)
			}
			for _, c := range []*cluster.Cluster{s.home, s.east} {
				nexus(t, s.ctx, c, current, "upgrade", "finalize")
			}
			s.check("after finalizing")
			nexus(t, s.ctx, s.home, current, "tenant", "import", export, "--same-tenant", "--into", "id:"+s.lost)
			nexus(t, s.ctx, s.home, current, "tenant", "resume", "suspended")
			s.want["lost"], s.want["suspended"] = "lost", "suspended"
			s.check("after the import and the resumption")
		})
	}
}

// fill creates the cell east and the tenants, and returns an export of the one that east loses.
func (s *storedCells) fill(binary string) (export string) {
	t, ctx := s.t, s.ctx
	moved := s.tenant("moved")
	s.user("user at home")
	var err error
	s.east, err = s.home.AddCell(ctx, "east")
	must(t, err)
	nexus(t, ctx, s.home, binary, "cell", "set", "home", "--dedicated")
	must(t, s.home.BeginMove(ctx, moved.ID, "east"))
	if move, err := s.home.AwaitMove(ctx, moved.ID); err != nil || move.Cell != "east" {
		t.Fatalf("the move: %+v, %v", move, err)
	}
	must(t, cluster.Until(ctx, "the home's deletion of its copy", func() (bool, error) {
		digest, err := s.home.Agree(ctx)
		return err == nil && !strings.Contains(fmt.Sprint(digestLines(rowsOf(digest))), "["+moved.ID+" "), err
	}))
	s.user("user in the east")
	s.tenant("suspended")
	s.tenant("deleted")
	var revoked types.Key
	must(t, json.Unmarshal([]byte(nexus(t, ctx, s.home, binary, "key", "create", "--name", "revoked", "--tenant", "moved")), &revoked))
	s.callers["revoked"] = s.home.Client(revoked.Key)
	nexus(t, ctx, s.home, binary, "key", "revoke", revoked.KeyID)
	nexus(t, ctx, s.home, binary, "tenant", "suspend", "suspended")
	nexus(t, ctx, s.home, binary, "tenant", "delete", "deleted", "--yes")

	node, earlier := s.east.Nodes[0], filepath.Join(t.TempDir(), "earlier")
	must(t, node.Stop(ctx))
	s.run("", "cp", "-a", node.Dir, earlier)
	must(t, node.Start(), s.east.Ready(ctx))
	s.lost = s.tenant("lost").ID
	export = filepath.Join(t.TempDir(), "lost.nxb")
	nexus(t, ctx, s.home, binary, "tenant", "export", "lost", export)
	status, err := s.east.Status(ctx, node)
	must(t, err, node.Stop(ctx), os.RemoveAll(node.Dir), os.Rename(earlier, node.Dir))
	s.run(status.ClusterID+"\n", binary, "cluster", "recover", "--data", node.Dir)
	must(t, node.Start(), s.east.Ready(ctx))
	maps.Copy(s.want, map[string]string{"suspended": "403", "deleted": "401", "revoked": "401", "lost": "503"})
	return export
}

func (s *storedCells) run(input, program string, arguments ...string) {
	s.t.Helper()
	command := exec.CommandContext(s.ctx, program, arguments...)
	command.Stdin = strings.NewReader(input)
	if out, err := command.CombinedOutput(); err != nil {
		s.t.Fatalf("%s: %v: %s", command, err, out)
	}
}

// tenant creates a tenant, as soon as a cell takes it.
func (s *storedCells) tenant(name string) (made *cluster.Tenant) {
	s.t.Helper()
	must(s.t, cluster.Until(s.ctx, "a cell for "+name, func() (_ bool, err error) {
		made, err = s.home.Tenant(s.ctx, name, nil)
		if refused, ok := errors.AsType[*cluster.Refusal](err); ok && (refused.Status == 503 || refused.Code == "CONTROL_PLANE_EXPIRED") {
			return false, nil
		}
		return true, err
	}))
	s.store(name, made.Client)
	return made
}

func (s *storedCells) user(name string) {
	s.t.Helper()
	user, err := s.home.Hub.Register(s.ctx, strings.ReplaceAll(name, " ", "."), "pro")
	must(s.t, err)
	if !s.published {
		_, key, err := user.Key(s.ctx)
		must(s.t, err)
		s.store(name, key)
		return
	}
	// In the published contract, the operator creates the user's tenant and its key.
	var made struct{ ID, Key string }
	operator, n := s.home.Client(s.home.Operator), s.home.Nodes[0]
	must(s.t, operator.Call(s.ctx, "POST", n, "/admin/tenants", map[string]string{"name": name, "user_id": user.ID}, &made))
	must(s.t, operator.Call(s.ctx, "POST", n, "/admin/keys", map[string]string{"tenant_id": made.ID, "role": "tenant", "name": name}, &made))
	s.store(name, s.home.Client(made.Key))
}

// store writes a caller's name into its tenant, as soon as its key works.
func (s *storedCells) store(name string, caller *cluster.Client) {
	s.t.Helper()
	s.callers[name], s.want[name] = caller, name
	var last error
	err := cluster.Until(s.ctx, "the key of "+name, func() (bool, error) {
		last = caller.Call(s.ctx, "POST", s.home.Nodes[0], "/cypher", map[string]string{"query": fmt.Sprintf("MERGE (:Owner {name: %q})", name)}, nil)
		return last == nil, s.home.Died()
	})
	if err != nil {
		s.t.Fatal(err, last)
	}
}

// check asks every caller's question at the nodes of both cells. A cell that has just started may need a moment to reach the other.
func (s *storedCells) check(when string) {
	s.t.Helper()
	for name, caller := range s.callers {
		for _, n := range s.home.AllNodes() {
			var got string
			ctx, cancel := context.WithTimeout(s.ctx, retryWindow)
			err := cluster.Until(ctx, "the answer", func() (bool, error) {
				got = ownerOrStatus(s.ctx, caller, n)
				return got == s.want[name] || got != "503", nil
			})
			cancel()
			if err != nil || got != s.want[name] {
				s.t.Errorf("%s, %s at %s: got %s, want %s", when, name, n.Name, got, s.want[name])
			}
		}
	}
}

func ownerOrStatus(ctx context.Context, caller *cluster.Client, n *cluster.Node) string {
	var answer struct{ Rows [][]string }
	err := caller.Call(ctx, "POST", n, "/cypher", map[string]string{"query": "MATCH (o:Owner) RETURN o.name"}, &answer)
	if refused, ok := errors.AsType[*cluster.Refusal](err); ok {
		return fmt.Sprint(refused.Status)
	}
	if err != nil || len(answer.Rows) != 1 {
		return fmt.Sprint(answer.Rows, err)
	}
	return answer.Rows[0][0]
}

// state returns the digests of both cells, and the list of tenants with its warning about the lost one.
func (s *storedCells) state(binary string) string {
	s.t.Helper()
	var lines []string
	for _, c := range []*cluster.Cluster{s.home, s.east} {
		digest, err := c.Agree(s.ctx)
		must(s.t, err)
		lines = append(lines, digestLines(rowsOf(digest))...)
	}
	return strings.Join(append(lines, nexus(s.t, s.ctx, s.home, binary, "tenant", "ls", "-o", "table")), "\n")
}
