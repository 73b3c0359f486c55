package inspect

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
)

// nodeTimeout bounds the collection from one node.
const nodeTimeout = 20 * time.Second

// unsafeInName matches what a node's answer must not bring into a path of the archive.
var unsafeInName = regexp.MustCompile(`^\.|[^\w.-]`)

// Bundle is what a maintainer needs.
type Bundle struct {
	Files map[string][]byte // by path
	// Missing says what could not be collected.
	Missing []string

	// nodes has the nodes that have answered, by their folders.
	nodes map[string]*client.Client
}

// Collect asks the client's addresses, and then the other members at the addresses that they announce.
func Collect(ctx context.Context, cluster *client.Client) (*Bundle, error) {
	answer, err := cluster.Do(ctx, http.MethodGet, StatusPath, nil)
	if err != nil {
		return nil, err
	}
	status, err := ParseStatus(answer)
	if err != nil {
		return nil, err
	}
	all, err := cluster.With(status.addresses())
	if err != nil {
		return nil, err
	}
	b := &Bundle{Files: map[string][]byte{"status.json": answer}, nodes: map[string]*client.Client{}}
	collected := map[string]bool{}
	b.fetch(ctx, cluster, "/cluster/doctor", "doctor.json")
	var failures []string
	for _, node := range all.Each() {
		if err := b.addNode(ctx, node, collected); err != nil {
			failures = append(failures, fmt.Sprintf("%s: %v", node.Addresses()[0], err))
		}
	}
	for _, n := range status.Nodes {
		if !collected[n.ID] {
			b.Missing = append(b.Missing, "node "+n.member().Title())
		}
	}
	if len(b.Missing) > 0 {
		b.Files["missing.txt"] = []byte(strings.Join(slices.Concat(b.Missing, failures), "\n") + "\n")
	}
	return b, context.Cause(ctx)
}

// addresses returns the members' addresses for clients, except those that name no host.
func (s Status) addresses() (all []string) {
	for _, n := range s.Nodes {
		if host, _, err := net.SplitHostPort(n.HTTP); err == nil && host != "" && !net.ParseIP(host).IsUnspecified() {
			all = append(all, n.HTTP)
		}
	}
	return all
}

func (b *Bundle) addNode(ctx context.Context, node *client.Client, collected map[string]bool) error {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	var own types.Debug
	if err := node.Into(ctx, http.MethodGet, "/cluster/debug", nil, &own); err != nil || collected[own.ID] {
		return err
	}
	collected[own.ID] = true
	folder := unsafeInName.ReplaceAllString(fmt.Sprintf("%s-%.8s", own.Name, own.ID), "_") + "/"
	b.nodes[folder] = node
	for name, content := range own.Files {
		b.Files[folder+unsafeInName.ReplaceAllString(name, "_")] = content
	}
	b.fetch(ctx, node, StatusPath, folder+"status.json")
	b.fetch(ctx, node, "/metrics", folder+"metrics.txt")
	return nil
}

// AddCPUProfiles profiles all nodes of a collected bundle during the same seconds.
func (b *Bundle) AddCPUProfiles(ctx context.Context, seconds int) error {
	var mu sync.Mutex // guards b
	var profiles sync.WaitGroup
	for folder, node := range b.nodes {
		profiles.Go(func() {
			var own types.Debug
			err := node.Within(nodeTimeout+time.Duration(seconds)*time.Second).Into(ctx, http.MethodGet, fmt.Sprint("/cluster/debug?cpu_seconds=", seconds), nil, &own)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				b.Missing = append(b.Missing, fmt.Sprintf("%s (%v)", folder+types.CPUProfileFile, err))
			}
			for _, name := range []string{types.CPUProfileFile, types.MutexProfileFile, types.BlockProfileFile} {
				if own.Files[name] != nil {
					b.Files[folder+name] = own.Files[name]
				}
			}
		})
	}
	profiles.Wait()
	return context.Cause(ctx)
}

func (b *Bundle) fetch(ctx context.Context, from *client.Client, route, path string) {
	answer, err := from.Do(ctx, http.MethodGet, route, nil)
	if err != nil {
		b.Missing = append(b.Missing, fmt.Sprintf("%s (%v)", path, err))
		return
	}
	b.Files[path] = answer
}

// Write writes the bundle as a compressed tar archive.
func (b *Bundle) Write(out io.Writer) error {
	compressed := gzip.NewWriter(out)
	archive := tar.NewWriter(compressed)
	now := time.Now().Truncate(time.Second)
	for _, path := range slices.Sorted(maps.Keys(b.Files)) {
		if err := archive.WriteHeader(&tar.Header{Name: "nexus-debug/" + path, Mode: 0o600, Size: int64(len(b.Files[path])), ModTime: now}); err != nil {
			return err
		}
		if _, err := archive.Write(b.Files[path]); err != nil {
			return err
		}
	}
	return errors.Join(archive.Close(), compressed.Close())
}
