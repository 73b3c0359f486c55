package fn

// CallGuard is a Server whose user may call only some of the procedures and listings.
type CallGuard interface {
	// CheckCall returns an error unless the user may call a procedure, a function that uses projections, or a listing such as
	// "SHOW INDEXES". The error reaches the client unchanged.
	CheckCall(name string) error
}

// CheckCalls must succeed before a query with these calls begins, also inside another query.
func CheckCalls(server Server, names []string) error {
	for _, name := range names {
		if guard, guards := server.(CallGuard); !guards {
			return nil
		} else if err := guard.CheckCall(name); err != nil {
			return err
		}
	}
	return nil
}
