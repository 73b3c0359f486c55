package tenancy

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
)

// CellID numbers a cell: one of the clusters that together form a service (docs/specs/cells.md). 0 is none.
type CellID uint32

// HomeCell keeps the directory.
const HomeCell CellID = 1

// CellState says whether a cell takes tenants.
type CellState string

// The states of a cell.
const (
	CellOpen CellState = "open"
	// CellDraining takes no tenants, and moves those that it has to other cells.
	CellDraining CellState = "draining"
	// CellRemoved is final. The record stays, so that the number is never used again.
	CellRemoved CellState = "removed"
)

// Bounds of cells. They are part of the log's format.
const (
	MaxCells      = 4096
	MaxCellLabels = 32
	MaxCellLabel  = 160
)

// Cell is what every cell knows of one cell. It is immutable once it is in the registry.
type Cell struct {
	ID    CellID
	Name  string
	State CellState
	// Labels are what a placement can ask for besides the name. A Dedicated cell gets only tenants that ask for it.
	Labels    []string
	Dedicated bool
	// CapacityBytes is how much the cell should store; 0 means the size of its smallest disk.
	CapacityBytes uint64
	// ClusterID and Authority, the public key of its certificate authority in DER, identify the cell's nodes.
	ClusterID string
	Authority []byte
	// Addresses are those of its peer ports. RemovedNodes have certificates that no longer count.
	Addresses, RemovedNodes []string
	// Revision is the index of the entry in the home's log that changed the record last.
	Revision uint64
}

// Has reports whether a label names the cell.
func (c *Cell) Has(label string) bool { return c.Name == label || slices.Contains(c.Labels, label) }

var cellName = regexp.MustCompile(`^[a-z][a-z0-9-]{0,62}$`)

// CheckCell returns an error if a cell cannot have a name and labels.
func CheckCell(name string, labels []string) error {
	if !cellName.MatchString(name) {
		return fmt.Errorf("%q is not a valid cell name: expected a lower-case letter and up to 62 more letters, digits or hyphens", clip(name))
	}
	if len(labels) > MaxCellLabels {
		return fmt.Errorf("a cell may have at most %d labels", MaxCellLabels)
	}
	for _, label := range labels {
		if label == "" || len(label) > MaxCellLabel || !printable(label) {
			return fmt.Errorf("%q is not a valid label: expected 1 to %d bytes of printable text", clip(label), MaxCellLabel)
		}
	}
	return nil
}

// Location says which cell owns a tenant. Of two locations of a tenant, the one with the higher epoch is newer.
type Location struct {
	Tenant ID
	Cell   CellID
	Epoch  uint64
}

// Route is the hash of something that names a tenant. The directory stores no names.
type Route [16]byte

// RouteOfKey returns the route of a key's id.
func RouteOfKey(id string) Route { return routeOf('k', id) }

// RouteOfHubKey returns the route of a key by HiveHub's id for it. Only revocations have one.
func RouteOfHubKey(hubID string) Route { return routeOf('g', hubID) }

// RouteOfUser returns the route of a HiveHub user.
func RouteOfUser(id string) Route { return routeOf('u', id) }

// RouteOfName returns the route of a tenant's name.
func RouteOfName(name string) Route { return routeOf('n', name) }

func routeOf(kind byte, text string) Route {
	sum := sha256.Sum256(append([]byte{kind}, text...))
	return Route(sum[:])
}
