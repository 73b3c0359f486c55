package tenancy

import "fmt"

// Isolation is a tenant's setting isolation: what its transactions see of each other. Its stored form omits the default.
type Isolation string

// The values of Isolation.
const (
	Serializable  Isolation = ""
	ReadCommitted Isolation = "read-committed"
)

// ParseIsolation reads "serializable" or "read-committed".
func ParseIsolation(text string) (Isolation, error) {
	for _, i := range []Isolation{Serializable, ReadCommitted} {
		if text == i.String() {
			return i, nil
		}
	}
	return "", fmt.Errorf("isolation must be serializable or read-committed, not %q", clip(text))
}

// String returns "serializable" or "read-committed".
func (i Isolation) String() string {
	if i == Serializable {
		return "serializable"
	}
	return string(i)
}
