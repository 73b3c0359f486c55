package budget

import (
	"encoding/binary"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
)

// session speaks Bolt 5.0. Neo4j's driver cannot dial a network in memory.
type session struct {
	t    *testing.T
	conn net.Conn
}

// packed returns strings of up to 255 bytes in PackStream.
func packed(texts ...string) (encoded string) {
	for _, text := range texts {
		encoded += string([]byte{0xd0, byte(len(text))}) + text
	}
	return encoded
}

func (c *cluster) login(n *apitest.Node, key string) session {
	conn, err := c.network.Dial(c.t.Context(), "tcp", n.BoltAddress)
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = conn.Close() })
	s := session{c.t, conn}
	s.write([]byte("\x60\x60\xb0\x17\x00\x00\x00\x05" + strings.Repeat("\x00", 12)))
	s.read(4)
	s.ask("\xb1\x01\xa3" + packed("user_agent", "test", "scheme", "bearer", "credentials", key)) // HELLO
	return s
}

func (s session) transact(statements ...string) {
	s.run(statements...)
	s.commit()
}

// run begins a transaction with statements.
func (s session) run(statements ...string) {
	s.ask("\xb1\x11\xa0") // BEGIN
	for _, statement := range statements {
		s.ask("\xb3\x10"+packed(statement)+"\xa0\xa0", "\xb1\x3f\xa1"+packed("n")+"\xff") // RUN, PULL
	}
}

func (s session) commit() { s.ask("\xb0\x12") }

// ask sends requests together, and reads until each has its SUCCESS.
func (s session) ask(requests ...string) {
	const success, record = 0x70, 0x71
	var chunks []byte
	for _, request := range requests {
		chunks = append(binary.BigEndian.AppendUint16(chunks, uint16(len(request))), request+"\x00\x00"...)
	}
	s.write(chunks)
	for open := len(requests); open > 0; {
		switch chunk := s.read(int(binary.BigEndian.Uint16(s.read(2)))); {
		case len(chunk) == 0, chunk[1] == record:
		case chunk[1] == success:
			open--
		default:
			s.t.Fatalf("%q: got %q", requests, chunk)
		}
	}
}

func (s session) write(data []byte) {
	if _, err := s.conn.Write(data); err != nil {
		s.t.Fatal(err)
	}
}

func (s session) read(n int) []byte {
	data := make([]byte, n)
	if _, err := io.ReadFull(s.conn, data); err != nil {
		s.t.Fatal(err)
	}
	return data
}
