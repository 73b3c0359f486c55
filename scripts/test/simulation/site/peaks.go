package site

import (
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/hivehub"
)

// Peak returns the most that any node has ever counted for a user of the hub.
func (s *Site) Peak(userID string) hivehub.Size {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.peaks[userID]
}

// notePeaks is called whenever a node has applied entries.
func (s *Site) notePeaks(current func() *fsm.Registry) {
	registry := current()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, account := range registry.Tenants() {
		s.peaks[account.UserID] = s.peaks[account.UserID].Max(hivehub.SizeOf(registry.Usage(account.ID)))
	}
}
