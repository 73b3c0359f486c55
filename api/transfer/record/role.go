package record

import "strings"

// IsOnRole reports whether a statement is that by which an export carries a role.
func IsOnRole(statement string) bool {
	return strings.HasPrefix(strings.TrimSpace(statement), "CALL db.roles.import(")
}
