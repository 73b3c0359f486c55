package peer

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"slices"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
)

// postgresConn is a load.Transactor that speaks version 3 of PostgreSQL's protocol.
type postgresConn struct {
	net.Conn
	reader   *bufio.Reader
	prepared map[string]bool
}

// Kinds of messages: those sent, and those received.
const (
	pgPassword, pgParse, pgBind, pgExecute, pgSync, pgQuery = 'p', 'P', 'B', 'E', 'S', 'Q'
	pgRow, pgError, pgReady                                 = 'D', 'E', 'Z'
)

func dialPostgres(address, password string) (load.Conn, error) {
	conn, err := net.Dial("tcp", address)
	if err != nil {
		return nil, err
	}
	c := &postgresConn{conn, bufio.NewReaderSize(conn, bufferBytes), map[string]bool{}}
	startup := pgMessage(0, "\x00\x03\x00\x00user\x00bench\x00database\x00postgres\x00\x00")[1:] // the only one without a kind
	if err := c.Exchange(append(startup, pgMessage(pgPassword, password+"\x00")...)); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return c, nil
}

// Prepare has the server parse a statement, and returns what binds and executes it.
func (c *postgresConn) Prepare(s load.Statement) (load.Request, error) {
	const none = "\x00\x00" // a list of types or formats: the server infers the former, and the latter are text
	text, parameters, err := sqlOf(s)
	if err != nil {
		return load.Request{}, err
	}
	if !c.prepared[s.Name] {
		if err := c.Exchange(append(pgMessage(pgParse, s.Name+"\x00"+text+"\x00"+none), pgMessage(pgSync, "")...)); err != nil {
			return load.Request{}, err
		}
		c.prepared[s.Name] = true
	}
	bind := binary.BigEndian.AppendUint16([]byte("\x00"+s.Name+"\x00"+none), uint16(len(parameters)))
	for _, parameter := range parameters {
		bind = append(binary.BigEndian.AppendUint32(bind, uint32(len(parameter))), parameter...)
	}
	const allRows = "\x00\x00\x00\x00\x00" // of the portal without a name
	return load.NewRequest(slices.Concat(pgMessage(pgBind, string(bind)+none), pgMessage(pgExecute, allRows), pgMessage(pgSync, ""))), nil
}

// pgBegin and pgCommit are simple queries, which is how drivers send them.
var pgBegin, pgCommit = pgMessage(pgQuery, "BEGIN\x00"), pgMessage(pgQuery, "COMMIT\x00")

func (c *postgresConn) Begin(bool) error { return c.Exchange(pgBegin) }

func (c *postgresConn) Commit() error { return c.Exchange(pgCommit) }

func (c *postgresConn) Exchange(request []byte) error { return c.exchange(request, func([]byte) {}) }

func (c *postgresConn) Rows(request []byte) (rows [][]string, err error) {
	err = c.exchange(request, func(body []byte) {
		var row []string
		for body = body[2:]; len(body) > 0; {
			end := 4 + max(0, int32(binary.BigEndian.Uint32(body))) // null has the size -1
			row, body = append(row, string(body[4:end])), body[end:]
		}
		rows = append(rows, row)
	})
	return rows, err
}

func (c *postgresConn) exchange(request []byte, row func(body []byte)) error {
	if _, err := c.Write(request); err != nil {
		return err
	}
	for {
		head, err := take(c.reader, 5)
		if err != nil {
			return err
		}
		kind := head[0]
		switch body, err := take(c.reader, int(binary.BigEndian.Uint32(head[1:]))-4); {
		case err != nil, kind == pgReady:
			return err
		case kind == pgError:
			return fmt.Errorf("answered %q", body)
		case kind == pgRow:
			row(body)
		}
	}
}

func pgMessage(kind byte, body string) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{kind}, uint32(4+len(body))), body...)
}
