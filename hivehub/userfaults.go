package hivehub

import "sync"

// maxUserFaults bounds the users whose fault is remembered.
const maxUserFaults = 10_000

// LimitFaults describes the users whose last answer from the hub could not be used, so that their last known limits stay.
type LimitFaults struct {
	Users int
	// UserID and Cause are those of one of them.
	UserID, Cause string
}

// UserFaults remembers those users. The zero value is ready. Safe for concurrent use.
type UserFaults struct {
	mu     sync.Mutex
	causes map[string]string // guarded by mu; by user
}

// Set records the outcome of an answer about a user; nil ends the user's fault.
func (f *UserFaults) Set(userID string, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case err == nil:
		delete(f.causes, userID)
	case f.causes == nil:
		f.causes = map[string]string{userID: err.Error()}
	case len(f.causes) < maxUserFaults:
		f.causes[userID] = err.Error()
	}
}

// Has reports whether a user has a fault.
func (f *UserFaults) Has(userID string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	_, has := f.causes[userID]
	return has
}

// Users returns some of the users with a fault, at most limit.
func (f *UserFaults) Users(limit int) (ids []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for id := range f.causes {
		ids = append(ids, id)
		if len(ids) == limit {
			break
		}
	}
	return ids
}

// Clear forgets all faults.
func (f *UserFaults) Clear() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.causes = nil
}

// Summary counts the faults, and names that of the first user.
func (f *UserFaults) Summary() LimitFaults {
	f.mu.Lock()
	defer f.mu.Unlock()
	summary := LimitFaults{Users: len(f.causes)}
	for id, cause := range f.causes {
		if summary.UserID == "" || id < summary.UserID {
			summary.UserID = id
			summary.Cause = cause
		}
	}
	return summary
}
