package fsm

import "github.com/hivellm/nexus/fsm/command"

// CheckRoles returns a *LevelError unless all nodes know data roles. An older one would take a restricted caller for any other.
func (l Features) CheckRoles() error {
	if has := uint32(l); has < command.LevelRoles {
		return &LevelError{What: "data roles", Needs: command.LevelRoles, Has: has}
	}
	return nil
}
