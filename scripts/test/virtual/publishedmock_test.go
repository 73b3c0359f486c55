package virtual

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
)

// mockHub serves what HiveHub's SDK and documents show, and shares no code with the product or the development hub. Where
// they are silent it chooses differently from the development hub: errors are nested, an invalid key is a 200, usage is a
// 204, and a cancellation is a status.
type mockHub struct {
	http.ServeMux

	mu     sync.Mutex
	users  map[string]*mockUser // guarded by mu
	owners map[string]string    // guarded by mu; by key
}

type mockUser struct {
	maxNodes, maxRelationships int
	status                     string // "" is left out
	answer                     string // replaces the whole answer
	reported                   map[string]any
}

func newMockHub() *mockHub {
	m := &mockHub{users: map[string]*mockUser{}, owners: map[string]string{}}
	m.route("GET /health", func(*http.Request) (int, any) {
		return 200, map[string]any{"status": "healthy", "database": "connected", "services": map[string]any{}}
	})
	m.route("GET /api/internal/nexus/user/{id}/databases", m.databases)
	m.route("POST /v1/access-keys/validate", func(r *http.Request) (int, any) {
		owner := m.owners[fmt.Sprint(bodyOf(r)["access_key"])]
		if owner == "" {
			return 200, map[string]any{"valid": false}
		}
		return 200, map[string]any{"user_id": owner, "plan": "Free"}
	})
	m.route("POST /api/internal/nexus/usage/update", func(r *http.Request) (int, any) {
		body := bodyOf(r)
		user := m.users[fmt.Sprint(body["user_id"])]
		if user == nil {
			return mockError(404)
		}
		user.reported = body
		return 204, nil
	})
	m.route("/", func(*http.Request) (int, any) { return mockError(404) })
	return m
}

func (m *mockHub) databases(r *http.Request) (int, any) {
	user := m.users[r.PathValue("id")]
	switch {
	case user == nil:
		return mockError(404)
	case user.answer != "":
		return 200, json.RawMessage(user.answer)
	}
	answer := map[string]any{"user_id": r.PathValue("id"), "quota": map[string]any{
		"max_nodes": user.maxNodes, "max_relationships": user.maxRelationships, "max_graph_storage_mb": 100,
		"nodes_used": 0, "relationships_used": 0, "storage_used_mb": 0.5,
	}}
	if user.status != "" {
		answer["status"] = user.status
	}
	return 200, answer
}

func (m *mockHub) route(pattern string, handle func(*http.Request) (int, any)) {
	m.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		m.mu.Lock()
		defer m.mu.Unlock()
		status, body := mockError(401)
		if r.Header.Get("Authorization") == "Bearer "+serviceKey && r.Header.Get("X-Service-Name") != "" {
			status, body = handle(r)
		}
		if w.WriteHeader(status); body != nil {
			_ = json.NewEncoder(w).Encode(body)
		}
	})
}

func mockError(status int) (int, any) {
	code := strings.ToUpper(strings.ReplaceAll(http.StatusText(status), " ", "_"))
	return status, map[string]any{"error": map[string]any{"code": code, "message": http.StatusText(status), "status": status, "trace_id": "t"}}
}

func bodyOf(r *http.Request) (body map[string]any) {
	_ = json.NewDecoder(r.Body).Decode(&body) // what is missing is refused
	return body
}

func (m *mockHub) change(u hubUser, change func(*mockUser)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change(m.users[u.id])
}

func (m *mockHub) newUsers(_ *testing.T, count int) (users []hubUser) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for range count {
		n := len(m.owners)
		u := hubUser{id: fmt.Sprintf("%08x-0000-4000-8000-000000000000", n), key: fmt.Sprintf("sk_live_%064x", n), keyID: fmt.Sprintf("%08x-1111-4000-8000-000000000000", n)}
		m.users[u.id], m.owners[u.key] = &mockUser{maxNodes: 10_000, maxRelationships: 50_000}, u.id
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
	m.change(u, func(user *mockUser) { user.status = "cancelled" })
}

func (m *mockHub) reportedNodes(_ *testing.T, u hubUser) (nodes int) {
	m.change(u, func(user *mockUser) {
		number, _ := user.reported["node_count"].(float64)
		nodes = int(number)
	})
	return nodes
}

// remove makes a user unknown, and revoke only the user's key.
func (m *mockHub) remove(u hubUser) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.users, u.id)
}

func (m *mockHub) revoke(u hubUser) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.owners[u.key] = ""
}
