package virtual

import (
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"
)

// mockHub serves the calls of HiveHub's SDK, and shares no code with the product or the development hub. Where the SDK is silent
// it chooses differently from the development hub: a report gets 204, and a revoked key is deleted.
type mockHub struct {
	http.ServeMux

	mu    sync.Mutex
	users map[string]*mockUser      // guarded by mu
	keys  map[string]map[string]any // guarded by mu; AccessKeyInfo by id
	made  int                       // guarded by mu; numbers users and keys
	// count takes a report, under mu. By default it adds the report at once.
	count func(user *mockUser, report mockSize)
}

type mockSize struct {
	Nodes         int `json:"nodes_created"`
	Relationships int `json:"relationships_created"`
	Bytes         int `json:"storage_bytes"`
}

type mockUser struct {
	maxNodes, maxRelationships int
	gone                       bool
	answer                     string // replaces the whole answer
	counted                    mockSize
	reports                    int
}

func (u *mockUser) add(report mockSize) {
	u.counted.Nodes += report.Nodes
	u.counted.Relationships += report.Relationships
	u.counted.Bytes += report.Bytes
}

func newMockHub() *mockHub {
	m := &mockHub{users: map[string]*mockUser{}, keys: map[string]map[string]any{}, count: (*mockUser).add}
	m.route("GET /api/internal/nexus/users/{id}/database", m.database)
	m.route("PUT /api/internal/nexus/users/{id}/usage", func(r *http.Request) (int, any) {
		user, report := m.users[r.PathValue("id")], mockSize{}
		if user == nil || user.gone || json.NewDecoder(r.Body).Decode(&report) != nil {
			return mockError(404)
		}
		user.reports++
		m.count(user, report)
		return 204, nil
	})
	m.route("POST /api/internal/access-keys/generate", func(r *http.Request) (int, any) {
		var order map[string]any
		_ = json.NewDecoder(r.Body).Decode(&order) // what is missing is missing in the answer too
		id := m.addKey(order)
		return 201, map[string]any{
			"success": true, "access_key": fmt.Sprintf("sk-%064x", m.made), "access_key_id": id, "service": order["service"], "name": order["name"],
			"permissions": order["permissions"], "created_at": time.Now(), "expires_at": order["expires_at"],
		}
	})
	m.route("GET /api/internal/access-keys", func(*http.Request) (int, any) {
		list := []any{}
		for _, key := range m.keys {
			list = append(list, key)
		}
		return 200, map[string]any{"keys": list}
	})
	m.route("/api/internal/access-keys/{id}", func(r *http.Request) (int, any) {
		key := m.keys[r.PathValue("id")]
		if key == nil {
			return mockError(404)
		}
		if r.Method == http.MethodDelete {
			delete(m.keys, r.PathValue("id"))
			return 200, map[string]any{"success": true, "message": "revoked"}
		}
		return 200, key
	})
	m.route("/", func(*http.Request) (int, any) { return mockError(404) })
	return m
}

func (m *mockHub) addKey(key map[string]any) (id string) {
	m.made++
	id = fmt.Sprintf("%08x-1111-4000-8000-000000000000", m.made)
	key["id"], key["active"], key["created_at"] = id, true, time.Now()
	m.keys[id] = key
	return id
}

func (m *mockHub) database(r *http.Request) (int, any) {
	user := m.users[r.PathValue("id")]
	switch {
	case user == nil || user.gone:
		return mockError(404)
	case user.answer != "":
		return 200, json.RawMessage(user.answer)
	}
	return 200, map[string]any{"database_name": "graph", "credits": map[string]any{"available": 70, "total": 100, "used": 30}, "quota": map[string]any{
		"max_nodes": user.maxNodes, "max_relationships": user.maxRelationships, "storage_limit_mb": 100,
		"current_nodes": user.counted.Nodes, "current_relationships": user.counted.Relationships, "storage_used_mb": user.counted.Bytes >> 20,
	}}
}

func (m *mockHub) route(pattern string, handle func(*http.Request) (int, any)) {
	m.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		m.mu.Lock()
		defer m.mu.Unlock()
		status, body := mockError(403)
		if r.Header.Get("X-Service-Key") == serviceKey {
			status, body = handle(r)
		}
		if w.WriteHeader(status); body != nil {
			_ = json.NewEncoder(w).Encode(body)
		}
	})
}

func mockError(status int) (int, any) {
	return status, map[string]any{"error": http.StatusText(status)}
}

// locked runs a change of the hub.
func (m *mockHub) locked(change func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change()
}

func (m *mockHub) change(u hubUser, change func(*mockUser)) {
	m.locked(func() { change(m.users[u.id]) })
}

// user returns a copy of what the hub has of a user.
func (m *mockHub) user(u hubUser) (copied mockUser) {
	m.change(u, func(user *mockUser) { copied = *user })
	return copied
}

func (m *mockHub) newUsers(_ *testing.T, count int) (users []hubUser) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for range count {
		keyID := m.addKey(map[string]any{"service": "nexus", "name": "k", "permissions": []string{"read", "write", "delete", "admin"}})
		u := hubUser{id: fmt.Sprintf("%08x-0000-4000-8000-000000000000", m.made), keyID: keyID}
		m.users[u.id] = &mockUser{maxNodes: 10_000, maxRelationships: 50_000}
		users = append(users, u)
	}
	return users
}

func (m *mockHub) setMaxNodes(_ *testing.T, u hubUser, nodes int) {
	m.change(u, func(user *mockUser) { user.maxNodes = nodes })
}

func (m *mockHub) upgrade(_ *testing.T, u hubUser) {
	m.change(u, func(user *mockUser) { user.maxNodes, user.maxRelationships = 100_000, 500_000 })
}

func (m *mockHub) cancel(_ *testing.T, u hubUser) {
	m.change(u, func(user *mockUser) { user.gone = true })
}

func (m *mockHub) reportedNodes(_ *testing.T, u hubUser) int { return m.user(u).counted.Nodes }

func (m *mockHub) revoke(_ *testing.T, keyID string) { m.locked(func() { delete(m.keys, keyID) }) }

func (m *mockHub) permit(_ *testing.T, keyID string, permissions ...string) {
	m.locked(func() { m.keys[keyID]["permissions"] = append([]string{}, permissions...) })
}

func (m *mockHub) isActive(_ *testing.T, keyID string) (active bool) {
	m.locked(func() { active = m.keys[keyID]["active"] == true })
	return active
}
