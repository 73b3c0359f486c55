package loadcsv

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// The code in staging*.go copies the files of LOAD CSV to the node's disk before a query reads them.
//
//	Staging.Fetch   reads a URL: from the tenant's directory (stagingdirectory.go), or from a listed host (stagingdownload.go, staginghosts.go)
//	StagedSet       the copies of one statement, unpacked, in a file without a name
//
// A query reads only copies. So it never waits for a network while it holds a write queue or a processor, and sees the same bytes
// when it runs again.
//
// Invariants: without settings nothing is read. A file URL never leaves its tenant's directory. Every request, also after a
// redirect, goes to a listed host, over a connection to an address that was checked. The bytes on disk are bounded for each
// tenant and for the node.
//
// It must not know Cypher, permissions or other nodes.

// Settings say what a node may read for LOAD CSV. With the zero value it reads nothing, and only accepts uploads.
type Settings struct {
	// Dir has a directory for each tenant, named by its id; "" for none.
	Dir string
	// Hosts may be downloaded from, each as [http://]HOST[:PORT]. HOST is a name, *.NAME, * or an address.
	Hosts []string
	// PrivateNetworks are the networks, beside the public ones, to which the name of a host may lead.
	PrivateNetworks []netip.Prefix
	// MaxBytes bounds the copies of a tenant on this node, packed and unpacked; 0 = 2 GiB.
	MaxBytes int64
	// Timeout bounds how long a statement waits for its files; 0 = 15 minutes.
	Timeout time.Duration
	// TempDir is where the copies are; "" = the system's.
	TempDir string
}

// The defaults of Settings.
const (
	DefaultMaxBytes = 2 << 30
	DefaultTimeout  = 15 * time.Minute
)

const (
	// nodeShares is how many times MaxBytes the copies of all tenants may take.
	nodeShares = 4
	// MaxURLBytes bounds a URL.
	MaxURLBytes = 8 << 10
	dialTimeout = 10 * time.Second
)

// Staging reads files and accounts for their copies. It is safe for concurrent use.
type Staging struct {
	settings  Settings
	hosts     []host
	checkDisk CheckDisk
	resolve   func(ctx context.Context, network, name string) ([]netip.Addr, error)
	dial      func(ctx context.Context, network, address string) (net.Conn, error)

	mu    sync.Mutex // guards both below
	held  map[tenancy.ID]int64
	total int64
}

// CheckDisk is asked before a tenant's copies grow to heldBytes together. It returns an error if the disk cannot spare that much.
type CheckDisk func(heldBytes int64) error

// newStaging returns a store.
func newStaging(settings Settings, checkDisk CheckDisk) (*Staging, error) {
	settings.MaxBytes = cmp.Or(settings.MaxBytes, DefaultMaxBytes)
	settings.Timeout = cmp.Or(settings.Timeout, DefaultTimeout)
	s := &Staging{
		settings: settings, checkDisk: checkDisk, held: map[tenancy.ID]int64{},
		resolve: net.DefaultResolver.LookupNetIP, dial: (&net.Dialer{Timeout: dialTimeout}).DialContext,
	}
	for _, text := range settings.Hosts {
		h, err := parseHost(text)
		if err != nil {
			return nil, err
		}
		s.hosts = append(s.hosts, h)
	}
	return s, nil
}

// Timeout returns how long a statement may wait for its files.
func (s *Staging) Timeout() time.Duration { return s.settings.Timeout }

// Fetch writes the file at a URL to w. Errors are *apierror.Error, those of w, or the cause of ctx.
func (s *Staging) Fetch(ctx context.Context, tenant tenancy.ID, address string, w io.Writer) error {
	u, err := url.Parse(address)
	var body io.ReadCloser
	switch {
	case err != nil || u.Scheme == "":
		return stagingFailure(address, "it is not a URL", "write file:///NAME or https://HOST/PATH, with %25 for a percent sign")
	case u.Scheme == "file":
		body, err = s.openFile(tenant, u)
	case u.Scheme == "http" || u.Scheme == "https":
		body, err = s.download(ctx, u)
	default:
		return stagingFailure(address, fmt.Sprintf("the scheme %.20s is not supported", u.Scheme), "use file, https or http")
	}
	if err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	defer body.Close()
	return stagedCopy(ctx, w, body, func(error) error { return stagingFailure(address, "the transfer was interrupted", "") })
}

// copyBytes is the size of a read.
const copyBytes = 128 << 10

// stagedCopy copies until the reader or the context ends. broken converts an error of the reader.
func stagedCopy(ctx context.Context, w io.Writer, r io.Reader, broken func(error) error) error {
	for buffer := make([]byte, copyBytes); ctx.Err() == nil; {
		n, err := r.Read(buffer)
		if n > 0 {
			if _, err := w.Write(buffer[:n]); err != nil {
				return err
			}
		}
		switch {
		case err == io.EOF:
			return nil
		case err != nil && ctx.Err() == nil:
			return broken(err)
		}
	}
	return context.Cause(ctx)
}

// stagingFailure returns the error for a file that cannot be loaded. It shows the URL without its credentials and its query.
func stagingFailure(address, reason, hint string) *apierror.Error {
	if u, err := url.Parse(address); err == nil {
		u.User = nil
		u.RawQuery = ""
		u.Fragment = ""
		address = u.String()
	} else {
		address, _, _ = strings.Cut(address[strings.LastIndex(address, "@")+1:], "?")
	}
	return &apierror.Error{
		Code: apierror.QuerySemantic, Detail: fmt.Sprintf("LOAD CSV cannot load %.200q: %s", address, reason), Hint: hint,
		Cypher: &apierror.CypherError{Type: cypher.SemanticError, Phase: cypher.PhaseRuntime, Detail: "ExternalResourceFailed"},
		More:   apierror.More{Condition: apierror.NewCondition(apierror.ConditionFileFailed)},
	}
}

// reserve accounts for more bytes of a set that has own bytes already.
func (s *Staging) reserve(tenant tenancy.ID, own, more int64) error {
	most := s.settings.MaxBytes
	if own+more > most {
		return &apierror.Error{
			Code: apierror.PayloadTooLarge, Detail: fmt.Sprintf("The files of the statement have more than %d bytes, packed and unpacked", most),
			Hint: "split the file, or ask the operator to raise load_csv.max_bytes",
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.checkDisk(s.held[tenant] + more); err != nil {
		return err
	}
	if s.held[tenant]+more > most || s.total+more > nodeShares*most {
		return apierror.New(apierror.Overloaded, "files: other statements with LOAD CSV use the room that this node has for their files")
	}
	s.held[tenant] += more
	s.total += more
	return nil
}

func (s *Staging) release(tenant tenancy.ID, bytes int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.total -= bytes
	s.held[tenant] -= bytes
	if s.held[tenant] == 0 {
		delete(s.held, tenant)
	}
}
