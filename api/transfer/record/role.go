package record

import "regexp"

var onRole = regexp.MustCompile(`(?i)^\s*(CREATE\s+ROLE|GRANT|DENY|CALL\s+db\.roles\.(expect|pause))\b`)

// IsOnRole reports whether a statement is one of those by which an export carries a role. None may be skipped after an error: without
// it, the role could show more than in the export's database.
func IsOnRole(statement string) bool { return onRole.MatchString(statement) }
