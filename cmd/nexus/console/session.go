package console

import (
	"crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/hivellm/nexus/tenancy"
)

const (
	// headerToken carries a session's token, or a link's ticket. A cookie would also go to every other port of the host.
	headerToken = "X-Console-Token"
	// maxSessions bounds the sessions; one more ends the oldest.
	maxSessions = 64
	// maxKeys bounds the keys of a session.
	maxKeys = 256
	// maxKeyRequestBytes bounds the request that adds a key.
	maxKeyRequestBytes = 4 << 10
)

// Key is an API key. The page sees only its exported fields.
type Key struct {
	ID       string `json:"id"`
	Name     string `json:"name"`
	Operator bool   `json:"operator"`
	secret   tenancy.Secret
}

// NewKey checks the form of a key. Without a name, it has its id for one, which the page replaces by the tenant's name.
func NewKey(name, text string) (Key, error) {
	parsed, err := tenancy.ParseKey(text)
	if key, ok := tenancy.ParseHubKey(text); ok { // only a cluster can tell whether HiveHub issued it
		parsed, err = key, nil
	}
	if err != nil {
		return Key{}, err
	}
	if name == "" {
		name = parsed.ID
	}
	return Key{parsed.ID, name, parsed.Kind == tenancy.KeyOperator, tenancy.NewSecret(text)}, nil
}

// session is one browser's access.
type session struct {
	token string

	mu   sync.Mutex // guards keys
	keys []Key
}

func (s *session) list() []Key {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]Key{}, s.keys...)
}

// secretFor returns the key that a request names, which is zero if it names none. It refuses a request for an unknown key.
func (s *session) secretFor(w http.ResponseWriter, r *http.Request) (_ tenancy.Secret, ok bool) {
	id := r.Header.Get(headerKey)
	for _, key := range s.list() {
		if key.ID == id {
			return key.secret, true
		}
	}
	if id != "" {
		refuse(w, http.StatusUnauthorized, "INVALID_TOKEN", "This session does not have the key", "Add it again.")
	}
	return tenancy.Secret{}, id == ""
}

// add adds or replaces a key, and reports whether there was room.
func (s *session) add(key Key) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.keys = slices.DeleteFunc(s.keys, func(k Key) bool { return k.ID == key.ID })
	if len(s.keys) >= maxKeys {
		return false
	}
	s.keys = append(s.keys, key)
	return true
}

type sessions struct {
	initial []Key

	mu     sync.Mutex // guards ticket and open
	ticket string
	open   []*session
}

func newSessions(keys []Key) *sessions { return &sessions{initial: keys, ticket: rand.Text()} }

func (s *sessions) nextTicket() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ticket
}

// redeem exchanges the current ticket for a session; any other gets nil.
func (s *sessions) redeem(ticket string) *session {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !sameSecret(ticket, s.ticket) {
		return nil
	}
	s.ticket = rand.Text()
	if len(s.open) == maxSessions {
		s.open = slices.Delete(s.open, 0, 1)
	}
	opened := &session{token: rand.Text(), keys: slices.Clone(s.initial)}
	s.open = append(s.open, opened)
	return opened
}

func (s *sessions) find(token string) *session {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, candidate := range s.open {
		if sameSecret(token, candidate.token) {
			return candidate
		}
	}
	return nil
}

func (s *sessions) end(ended *session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open = slices.DeleteFunc(s.open, func(candidate *session) bool { return candidate == ended })
}

func sameSecret(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }

func (s *Server) inSession(handle func(http.ResponseWriter, *http.Request, *session)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		found := s.sessions.find(r.Header.Get(headerToken))
		if found == nil {
			refuseSession(w)
			return
		}
		handle(w, r, found)
	})
}

func refuseSession(w http.ResponseWriter) {
	refuse(w, http.StatusUnauthorized, "NO_SESSION", "This browser needs a new link",
		"Each link works once. The newest one is in the terminal where nexus console or nexus dev runs.")
}

func (s *Server) openSession(w http.ResponseWriter, r *http.Request) {
	opened := s.sessions.redeem(r.Header.Get(headerToken))
	if opened == nil {
		refuseSession(w)
		return
	}
	s.options.NextLink(s.Link())
	respond(w, http.StatusCreated, map[string]string{"token": opened.token})
}

func (s *Server) showSession(w http.ResponseWriter, _ *http.Request, current *session) {
	respond(w, http.StatusOK, map[string]any{"keys": current.list(), "addresses": s.options.Cluster.Addresses(), "preview": s.options.Preview})
}

func (s *Server) endSession(w http.ResponseWriter, _ *http.Request, current *session) {
	s.sessions.end(current)
	w.WriteHeader(http.StatusNoContent)
}

func (s *Server) addKey(w http.ResponseWriter, r *http.Request, current *session) {
	var given struct{ Name, Key string }
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxKeyRequestBytes)).Decode(&given); err != nil {
		refuse(w, http.StatusBadRequest, "BAD_REQUEST", "The key cannot be read", err.Error())
		return
	}
	key, err := NewKey(strings.TrimSpace(given.Name), strings.TrimSpace(given.Key))
	switch {
	case err != nil:
		refuse(w, http.StatusBadRequest, "BAD_REQUEST", "This is not a key", "A key begins with nx_live_, nx_test_ or nx_op_. Check that all of it was copied.")
	case !current.add(key):
		refuse(w, http.StatusBadRequest, "BAD_REQUEST", "This session has too many keys", "Sign out, and open a new link.")
	default:
		respond(w, http.StatusCreated, key)
	}
}

func (s *Server) removeKey(w http.ResponseWriter, r *http.Request, current *session) {
	current.mu.Lock()
	defer current.mu.Unlock()
	current.keys = slices.DeleteFunc(current.keys, func(k Key) bool { return k.ID == r.PathValue("id") })
	w.WriteHeader(http.StatusNoContent)
}
