package types

// HeaderCell names the cell that is to serve an operator's request, whichever cell receives it.
const HeaderCell = "X-Nexus-Cell"

// CellList is the response of GET /admin/cells. It is empty for a single cluster.
type CellList struct {
	Cells []Cell `json:"cells"`
	// HomeError says why the cells have no figures.
	HomeError string `json:"home_error,omitempty"`
	Service   string `json:"service,omitempty" doc:"The id that the home's cluster had at first. Restores do not change it."`
}

// Cell is one of the clusters of a service. The figures are those of its last report to the home.
type Cell struct {
	Name      string `json:"name"`
	Self      bool   `json:"self" doc:"It is the cell that answers."`
	State     string `json:"state" enum:"open,draining"`
	Condition string `json:"condition" enum:"ready,unconfirmed,silent,unknown"`
	// Next says what an operator can do about the condition.
	Next          string   `json:"next,omitempty"`
	Labels        []string `json:"labels"`
	Dedicated     bool     `json:"dedicated"`
	ClusterID     string   `json:"cluster_id"`
	Peers         []string `json:"peers"`
	CapacityBytes uint64   `json:"capacity_bytes"`
	Current       bool     `json:"current" doc:"The cell knew its state and labels when it reported."`
	StoredBytes   uint64   `json:"stored_bytes"`
	Tenants       int      `json:"tenants"`
	Moving        int      `json:"moving"`
	Retained      int      `json:"retained,omitempty" doc:"Deleted users whose data is kept. A draining cell counts them among its tenants."`
	Blocked       int      `json:"blocked,omitempty" doc:"Tenants that are to leave, and cannot now."`
	Obstacle      string   `json:"obstacle,omitempty" doc:"What blocks the first of them."`
	Unreported    int      `json:"unreported" doc:"Usage reports that HiveHub has not accepted."`
	Version       string   `json:"version"`
	FeatureLevel  uint32   `json:"feature_level"`

	Lost     int `json:"lost,omitempty" doc:"Tenants whose data the cell lacks after a restore."`
	Diverged int `json:"diverged,omitempty" doc:"Copies that took writes beside the tenant that is served."`
}

// CellRequest is the body of POST /admin/cells.
type CellRequest struct {
	Name          string   `json:"name"`
	Labels        []string `json:"labels,omitempty"`
	Dedicated     bool     `json:"dedicated,omitempty" doc:"The cell gets only tenants that ask for its name or a label."`
	CapacityBytes uint64   `json:"capacity_bytes,omitempty" doc:"By default the size of its smallest disk."`
	Replace       bool     `json:"replace,omitempty" doc:"The cell exists, and it or the home was restored."`
}

// CellToken is the response of POST /admin/cells, and the body of POST /cluster/cell.
type CellToken struct {
	Token     string  `json:"token"`
	ExpiresAt *string `json:"expires_at,omitempty" format:"date-time"`
}

// CellChange is the body of PATCH /admin/cells/{name}. Nil fields stay unchanged.
type CellChange struct {
	Draining      *bool     `json:"draining,omitempty"`
	Labels        *[]string `json:"labels,omitempty"`
	Dedicated     *bool     `json:"dedicated,omitempty"`
	CapacityBytes *uint64   `json:"capacity_bytes,omitempty"`
}

// MoveRequest is the body of POST /admin/tenants/{id}/move.
type MoveRequest struct {
	To string `json:"to,omitempty" doc:"The name or a label of a cell. By default the cell with the most room among those like the present one."`
}

// Move is a tenant's cell, and the state of its move.
type Move struct {
	TenantID string `json:"tenant_id"`
	Cell     string `json:"cell"`
	Epoch    uint64 `json:"epoch"`
	Moving   bool   `json:"moving"`
	// To is the target of the attempt that runs.
	To string `json:"to,omitempty"`
	// Failure is why the last of FailedAttempts was rolled back.
	FailedAttempts uint32 `json:"failed_attempts"`
	Failure        string `json:"failure,omitempty"`
	// Wanted is the name or label that the move asks for.
	Wanted      string `json:"wanted,omitempty"`
	Stage       string `json:"stage,omitempty" enum:"waiting,copying,switching,blocked"`
	CopiedBytes uint64 `json:"copied_bytes,omitempty"`
	TotalBytes  uint64 `json:"total_bytes,omitempty"`
	Obstacle    string `json:"obstacle,omitempty" doc:"What keeps the move from going on."`
}

// MoveList is the response of GET /admin/moves: the tenants that leave one cell, and those that its drain cannot move.
type MoveList struct {
	Moves      []Move   `json:"moves"`
	OtherCells []string `json:"other_cells,omitempty"`
}
