package load

// Transactor is a connection whose protocol has explicit transactions.
type Transactor interface {
	Conn
	// Begin and Commit each take one round trip. Requests between them belong to the transaction.
	Begin(writes bool) error
	Commit() error
}

// Managed returns a connection that sends each request in a transaction of its own, as the managed transactions of
// drivers do: BEGIN, the request and COMMIT are three round trips. Unlike a driver, it does not retry after a conflict.
func Managed(conn Transactor, writes bool) Conn { return managed{conn, writes} }

type managed struct {
	Transactor
	writes bool
}

// Exchange implements Conn.
func (m managed) Exchange(request []byte) error {
	return m.transact(func() error { return m.Transactor.Exchange(request) })
}

// Rows implements Conn.
func (m managed) Rows(request []byte) (rows [][]string, err error) {
	err = m.transact(func() error {
		rows, err = m.Transactor.Rows(request)
		return err
	})
	return rows, err
}

func (m managed) transact(send func() error) error {
	if err := m.Begin(m.writes); err != nil {
		return err
	}
	if err := send(); err != nil {
		return err
	}
	return m.Commit()
}
