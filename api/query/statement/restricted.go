package statement

import (
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// restrictedServer is the fn.Server of a caller with a data role. It does not embed serverInfo, so that a new method of that
// stays out of reach until it is listed here.
type restrictedServer struct{ all *serverInfo }

var (
	_ fn.Deployment  = restrictedServer{}
	_ fn.SchemaGuard = restrictedServer{}
	_ fn.CallGuard   = restrictedServer{}
)

// CheckCall implements fn.CallGuard.
func (s restrictedServer) CheckCall(name string) error {
	if allowsRestricted(name) {
		return nil
	}
	return s.all.preparer.gate.Explain(s.all.principal.CheckUnrestricted(name))
}

// Databases implements fn.Server. A view captures no changes.
func (s restrictedServer) Databases() []fn.Database {
	list := s.all.Databases()
	for i := range list {
		list[i].Capture = graph.CaptureOff
	}
	return list
}

// Indexes implements fn.Server for those who wait for indexes. A view has none that is incomplete.
func (restrictedServer) Indexes() ([]graph.IndexDefinition, error) { return nil, nil }

// CheckSchemaAccess implements fn.SchemaGuard.
func (s restrictedServer) CheckSchemaAccess() error { return s.all.CheckSchemaAccess() }

// Permits implements fn.Deployment.
func (s restrictedServer) Permits(permission string) bool { return s.all.Permits(permission) }

// BoltAddresses implements fn.Deployment.
func (s restrictedServer) BoltAddresses() (all, leader []string) { return s.all.BoltAddresses() }

// Tenant implements fn.Deployment.
func (s restrictedServer) Tenant() (id string, created time.Time) { return s.all.Tenant() }

// User implements fn.Server.
func (s restrictedServer) User() string { return s.all.User() }

// Running implements fn.Server.
func (s restrictedServer) Running() []fn.RunningQuery { return s.all.Running() }

// Terminate implements fn.Server.
func (s restrictedServer) Terminate(ids []string) ([]string, error) { return s.all.Terminate(ids) }

// Settings implements fn.Server.
func (s restrictedServer) Settings() []fn.Setting { return s.all.Settings() }

// Metadata implements fn.Server.
func (s restrictedServer) Metadata() *value.Map { return s.all.Metadata() }

// SetMetadata serves tx.setMetaData.
func (s restrictedServer) SetMetadata(metadata *value.Map) { s.all.SetMetadata(metadata) }
