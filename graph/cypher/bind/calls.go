package bind

import "slices"

// noteCall adds a name to Query.Calls. The names of the library bound that list.
func (b *binder) noteCall(name string) {
	if !slices.Contains(b.query.Calls, name) {
		b.query.Calls = append(b.query.Calls, name)
	}
}
