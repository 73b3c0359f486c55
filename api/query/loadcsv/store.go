package loadcsv

import (
	"crypto/rand"
	"sync"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

// Config holds the dependencies of a Store. All fields but Settings are required.
type Config struct {
	Settings  Settings
	Node      *raft.Node
	Gate      *admission.Gate
	Running   *running.Table
	Explainer *apierror.Explainer
}

// Store stages the files of all statements on this node. It is safe for concurrent use.
type Store struct {
	node      *raft.Node
	gate      *admission.Gate
	running   *running.Table
	explainer *apierror.Explainer
	staging   *Staging
	offered   sync.Map // Origin.Token → *Files, for the statements whose origin is this node
}

// NewStore opens the staging area and registers the peer method that serves files.
func NewStore(c Config) (*Store, error) {
	s := &Store{node: c.Node, gate: c.Gate, running: c.Running, explainer: c.Explainer}
	var err error
	if s.staging, err = newStaging(c.Settings, s.checkDisk); err != nil {
		return nil, err
	}
	c.Node.HandleStream(methodFile, tenancy.PermissionPeerForward, s.serveFile)
	return s, nil
}

// checkDisk returns an error while this node's disk is short of space, or if a tenant's copies would take more than they leave. So
// they cannot make the disk short for the other tenants.
func (s *Store) checkDisk(heldBytes int64) error {
	if s.node.DiskState().Short() {
		return s.node.CheckDisks()
	}
	if uint64(heldBytes) > s.node.DiskRoomBytes() {
		return apierror.New(apierror.Overloaded, "files: the files of your statements with LOAD CSV may take half of the room that this node's disk has left")
	}
	return nil
}

// Origin identifies the files of a statement on the node that received it. The zero value means that there are no files.
type Origin struct{ Node, Token string }

// Offer returns an empty set of files with this node as its origin. Other nodes can fetch from it until the caller closes it.
// Its size is charged as reads or as writes, and added to charge, which may be nil.
func (s *Store) Offer(p tenancy.Principal, writes bool, charge *admission.Charge) *Files {
	f := s.newFiles(p, Origin{Node: s.node.Self().ID, Token: rand.Text()})
	f.writes = writes
	f.charge = charge
	s.offered.Store(f.origin.Token, f)
	return f
}

// Remote returns the files of a forwarded statement, or nil if it has none. The caller must close them.
func (s *Store) Remote(p tenancy.Principal, origin Origin) *Files {
	if origin.Token == "" {
		return nil
	}
	return s.newFiles(p, origin)
}

func (s *Store) newFiles(p tenancy.Principal, origin Origin) *Files {
	return &Files{store: s, principal: p, origin: origin, set: s.staging.NewSet(p.Tenant()), known: map[string]stagedFile{}}
}
