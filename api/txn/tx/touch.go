package tx

// Touch restarts the idle timer of a transaction, without waiting for a step that is running. Errors are those of Take.
func (t *Table) Touch(id ID) error {
	transaction, err := t.enter(id)
	if err == nil {
		t.leave(transaction)
	}
	return err
}

// IsOpen reports whether a transaction is open here. It does not restart its idle timer.
func (t *Table) IsOpen(id ID) bool { return t.find(id) != nil }
