package peer

import (
	"bufio"
	"fmt"
	"net"
	"strconv"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
)

// bufferBytes is the buffer of a connection, and bounds one value of an answer.
const bufferBytes = 64 << 10

// respConn is a load.Conn that speaks RESP 2, the protocol of Redis.
type respConn struct {
	net.Conn
	reader  *bufio.Reader
	command func(load.Statement) []string
}

// reply is a text or an array.
type reply struct {
	text  string
	items []reply
}

func dialRESP(address string, command func(load.Statement) []string) (*respConn, error) {
	conn, err := net.Dial("tcp", address)
	if err != nil {
		return nil, err
	}
	return &respConn{conn, bufio.NewReaderSize(conn, bufferBytes), command}, nil
}

func (c *respConn) Prepare(s load.Statement) (load.Request, error) {
	return load.NewRequest(encodeRESP(c.command(s)...)), nil
}

func (c *respConn) Exchange(request []byte) error {
	_, err := c.exchange(request, false)
	return err
}

// Rows reads an answer of columns, rows and statistics, or of statistics alone.
func (c *respConn) Rows(request []byte) ([][]string, error) {
	answer, err := c.exchange(request, true)
	if err != nil || len(answer.items) < 3 {
		return nil, err
	}
	return answer.items[1].rows(), nil
}

func (c *respConn) exchange(request []byte, keep bool) (reply, error) {
	if _, err := c.Write(request); err != nil {
		return reply{}, err
	}
	return c.read(keep)
}

// read reads one reply. It allocates nothing unless it is to keep it.
func (c *respConn) read(keep bool) (r reply, err error) {
	line, err := c.reader.ReadSlice('\n')
	if err != nil {
		return r, err
	}
	if len(line) < 3 || line[0] == '-' {
		return r, fmt.Errorf("answered %q", line)
	}
	kind, text, size := line[0], line[1:len(line)-2], 0
	if kind == '*' || kind == '$' {
		if size, err = strconv.Atoi(string(text)); err != nil || size < 0 { // less than 0 is null
			return r, err
		}
	}
	switch kind {
	case '*':
		return c.readArray(size, keep)
	case '$':
		if text, err = take(c.reader, size+2); err != nil {
			return r, err
		}
		text = text[:size]
	}
	if keep {
		r.text = string(text)
	}
	return r, nil
}

func (c *respConn) readArray(size int, keep bool) (r reply, err error) {
	for range size {
		item, err := c.read(keep)
		if err != nil {
			return r, err
		}
		if keep {
			r.items = append(r.items, item)
		}
	}
	return r, nil
}

func (r reply) rows() [][]string {
	rows := make([][]string, len(r.items))
	for i, row := range r.items {
		for _, cell := range row.items {
			rows[i] = append(rows[i], cell.text)
		}
	}
	return rows
}

func encodeRESP(words ...string) []byte {
	request := fmt.Appendf(nil, "*%d\r\n", len(words))
	for _, word := range words {
		request = fmt.Appendf(request, "$%d\r\n%s\r\n", len(word), word)
	}
	return request
}

// take reads bytes without copying them. They are valid until the next read.
func take(reader *bufio.Reader, size int) ([]byte, error) {
	taken, err := reader.Peek(size)
	if err == nil {
		_, err = reader.Discard(size)
	}
	return taken, err
}

// Redis is a connection for any commands.
type Redis struct{ *respConn }

// DialRedis connects to a server of FalkorDB.
func (s *Server) DialRedis() (Redis, error) {
	conn, err := s.Dial(0)
	if err != nil {
		return Redis{}, err
	}
	return Redis{conn.(*respConn)}, nil
}

// Do sends a command, and returns the rows of its answer if that is the result of a query.
func (r Redis) Do(words ...string) ([][]string, error) { return r.Rows(encodeRESP(words...)) }
