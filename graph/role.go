package graph

import (
	"bytes"
	"cmp"
	"encoding/json/v2"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// A role says what its readers may see of a database; view.go makes that a graph. Each role is one state record
// (docs/specs/records.md#state-records), which holds all names as text, so that a rule also applies to a name that does not exist yet.

// Limits of roles.
const (
	MaxRoles = 1000
	// MaxRoleBytes bounds the record of one role, which is about a thousand privileges.
	MaxRoleBytes = 64 << 10
	// LimitRoleBytes is the Limit of a *LimitError about that.
	LimitRoleBytes = "bytes of a role's privileges"
)

// A role's record is named rolePrefix and the role's name. It begins with one of two marks of equal length, so that a pause
// never needs room.
const (
	rolePrefix = "role/"
	activeMark = "1 active "
	pausedMark = "1 paused "
)

// Action is what a privilege does. Records contain the numbers, and list denials first.
type Action uint8

// The actions.
const (
	DenyTraverse Action = iota // hides an entity
	DenyRead                   // hides a property
	GrantMatch                 // shows an entity with a property
)

// Privilege is one rule of a role, about one label or type and one property.
type Privilege struct {
	Action Action     `json:"action"`
	Entity EntityKind `json:"entity"`
	// Name is the label or type; "" for all.
	Name string `json:"name,omitempty"`
	// Property is "" for all, and for DenyTraverse.
	Property string `json:"property,omitempty"`
	// Conditions must all hold. Only a grant on nodes has any.
	Conditions []Condition `json:"conditions,omitempty"`
}

// Condition compares a property of a node with a literal, or with an attribute of the reader.
type Condition struct {
	Property string `json:"property"`
	// In asks whether the property is an item of the operand, instead of equal to it.
	In bool `json:"in,omitzero"`
	// Attribute names the operand. If it is "", Literal is the operand as value.AppendEncoded writes it.
	Attribute string `json:"attribute,omitempty"`
	Literal   []byte `json:"literal,omitempty"`
}

func compareConditions(a, b Condition) int {
	return cmp.Or(
		strings.Compare(a.Property, b.Property), cmp.Compare(oneIf(a.In), oneIf(b.In)), strings.Compare(a.Attribute, b.Attribute), bytes.Compare(a.Literal, b.Literal),
	)
}

// compareTargets compares privileges without their properties.
func compareTargets(a, b Privilege) int {
	return cmp.Or(
		cmp.Compare(a.Action, b.Action), cmp.Compare(a.Entity, b.Entity), strings.Compare(a.Name, b.Name),
		slices.CompareFunc(a.Conditions, b.Conditions, compareConditions),
	)
}

func comparePrivileges(a, b Privilege) int {
	return cmp.Or(compareTargets(a, b), strings.Compare(a.Property, b.Property))
}

// SameTarget reports whether two privileges of a role differ at most in their property.
func (p Privilege) SameTarget(other Privilege) bool { return compareTargets(p, other) == 0 }

// canonical returns the privilege with its conditions in the order that records have.
func (p Privilege) canonical() Privilege {
	p.Conditions = slices.SortedFunc(slices.Values(p.Conditions), compareConditions)
	p.Conditions = slices.CompactFunc(p.Conditions, func(a, b Condition) bool { return compareConditions(a, b) == 0 })
	return p
}

func (p Privilege) check() error {
	if p.Action > GrantMatch || p.Entity > RelationshipEntity || p.Action == DenyTraverse && p.Property != "" {
		return malformed("a privilege of an unknown kind")
	}
	if len(p.Conditions) > 0 && (p.Action != GrantMatch || p.Entity != NodeEntity) {
		return malformed("a condition that is not part of a grant on nodes")
	}
	for _, c := range p.Conditions {
		if _, _, err := value.Decode(c.Literal); c.Property == "" || (err == nil) == (c.Attribute != "") {
			return malformed("a condition without a property, or without exactly one operand")
		}
	}
	return nil
}

// Role is a named set of privileges.
type Role struct {
	Name string
	// Paused says that nobody may read with the role.
	Paused bool
	// Privileges are sorted and distinct, so roles with equal rules have equal records.
	Privileges []Privilege
}

// Add adds privileges. Those that the role has change nothing.
func (r *Role) Add(privileges ...Privilege) {
	all := slices.Clone(r.Privileges)
	for _, p := range privileges {
		all = append(all, p.canonical())
	}
	slices.SortFunc(all, comparePrivileges)
	r.Privileges = slices.CompactFunc(all, func(a, b Privilege) bool { return comparePrivileges(a, b) == 0 })
}

// Remove removes a privilege, and reports whether the role had exactly that one.
func (r *Role) Remove(p Privilege) bool {
	i, found := slices.BinarySearchFunc(r.Privileges, p.canonical(), comparePrivileges)
	if found {
		r.Privileges = slices.Delete(r.Privileges, i, i+1)
	}
	return found
}

// Attributes returns the sorted names of the attributes that the role's conditions read.
func (r *Role) Attributes() (names []string) {
	for _, p := range r.Privileges {
		for _, c := range p.Conditions {
			if c.Attribute != "" {
				names = append(names, c.Attribute)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// RoleRecord is the stored form of a role. The zero value stands for a role that does not exist.
type RoleRecord struct{ text string }

// RoleIn returns the record of a role without decoding it.
func RoleIn(s State, name string) RoleRecord { return RoleRecord{s.Get(rolePrefix + name)} }

// RolesIn yields the names and records of all roles, in the order of their names.
func RolesIn(s State) iter.Seq2[string, RoleRecord] {
	return func(yield func(string, RoleRecord) bool) {
		for name, text := range s.All() {
			if name, isRole := strings.CutPrefix(name, rolePrefix); isRole && !yield(name, RoleRecord{text}) {
				return
			}
		}
	}
}

// HasRoles reports whether a database has a role.
func HasRoles(s State) bool {
	for range RolesIn(s) {
		return true
	}
	return false
}

// Exists reports whether there is a record.
func (r RoleRecord) Exists() bool { return r.text != "" }

// Active reports whether the role exists and is not paused.
func (r RoleRecord) Active() bool { return strings.HasPrefix(r.text, activeMark) }

// Rules returns a text that is equal for roles with equal privileges, whether or not they are paused.
func (r RoleRecord) Rules() string { return r.text[min(len(r.text), len(activeMark)):] }

// Decode returns the role. A record with anything unknown in it is an error, since leaving that out might widen a view.
func (r RoleRecord) Decode(name string) (Role, error) {
	role := Role{Name: name, Paused: !r.Active()}
	if role.Paused && !strings.HasPrefix(r.text, pausedMark) {
		return Role{}, malformed("the record of the role %q", name)
	}
	if err := json.Unmarshal([]byte(r.Rules()), &role.Privileges, json.RejectUnknownMembers(true)); err != nil {
		return Role{}, malformed("the record of the role %q: %v", name, err)
	}
	for _, p := range role.Privileges {
		if err := p.check(); err != nil {
			return Role{}, fmt.Errorf("the role %q: %w", name, err)
		}
	}
	return role, nil
}

// SetRole creates or replaces a role in a draft. It returns a *LimitError for a role that is too large, or one too many.
func SetRole(d *Draft, role Role) error {
	for _, p := range role.Privileges {
		if err := p.check(); err != nil {
			return err
		}
	}
	rules, err := json.Marshal(role.Privileges)
	if err != nil {
		return malformed("the role %q: %v", role.Name, err)
	}
	if len(rules) > MaxRoleBytes {
		return &LimitError{Limit: LimitRoleBytes, Max: MaxRoleBytes, Found: uint64(len(rules))}
	}
	if state := d.m.g.state; !RoleIn(state, role.Name).Exists() && countRoles(state) >= MaxRoles {
		return &LimitError{Limit: "roles in a database", Max: MaxRoles, Found: MaxRoles + 1}
	}
	mark := activeMark
	if role.Paused {
		mark = pausedMark
	}
	return SetState(d, rolePrefix+role.Name, mark+string(rules))
}

func countRoles(s State) (count int) {
	for range RolesIn(s) {
		count++
	}
	return count
}

// DropRole deletes a role in a draft.
func DropRole(d *Draft, name string) error { return SetState(d, rolePrefix+name, "") }

// PauseChangedRoles returns the changes that pause each role of a database which is not active, with equal rules, in the database that
// it replaces, and resume the others. They may have no operations. incoming is the state of the version with the stamp base, which they keep.
func PauseChangedRoles(base VersionID, incoming, replaced State) (Changes, error) {
	empty := Empty().Advanced(base, 0, 0)
	d := NewDraft(empty, base, DraftLimits{})
	for name, record := range RolesIn(incoming) {
		next := RoleIn(replaced, name)
		if !next.Active() || next.Rules() != record.Rules() {
			next.text = pausedMark + record.Rules()
		}
		if next == record {
			continue
		}
		if err := SetState(d, rolePrefix+name, next.text); err != nil {
			return Changes{}, err
		}
	}
	return d.Changes(), nil
}

// ErrRoleChanged says that changes cannot move to a later version, because another write has changed one of their roles.
var ErrRoleChanged = errors.New("a role, which another write has changed too")

// checkRolesUnchanged returns ErrRoleChanged if changes that were made on one state would overwrite a role's record in another.
// Without the check, a grant could undo a concurrent denial.
func checkRolesUnchanged(c Changes, earlier, later State) error {
	if earlier == later {
		return nil
	}
	for _, name := range c.Strings {
		if strings.HasPrefix(name, rolePrefix) && earlier.Get(name) != later.Get(name) {
			return ErrRoleChanged
		}
	}
	return nil
}

// HasPausedRole reports whether a database with some state refuses the keys of one of its roles.
func HasPausedRole(state State) bool {
	for _, record := range RolesIn(state) {
		if !record.Active() {
			return true
		}
	}
	return false
}
