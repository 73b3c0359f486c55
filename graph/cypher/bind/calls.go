package bind

import "slices"

// noteCall adds a name to Calls. The names of the library bound that list.
func (q *Query) noteCall(name string) {
	if !slices.Contains(q.Calls, name) {
		q.Calls = append(q.Calls, name)
	}
}
