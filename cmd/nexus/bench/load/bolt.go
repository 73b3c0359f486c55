package load

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/hivellm/nexus/api/codec/packstream"
	"github.com/hivellm/nexus/graph/value"
)

// boltConn speaks Bolt 5.4. It cannot be used after a refusal.
type boltConn struct {
	net.Conn
	database string
	reader   *bufio.Reader
	size     [2]byte // of the chunk that is being read
	message  []byte  // the last one read
	// The messages around a transaction are encoded once.
	beginRead, beginWrite, commit []byte
}

// Tags of the few messages that a load needs.
const (
	boltHello, boltLogon, boltRun, boltPull = 0x01, 0x6A, 0x10, 0x3F
	boltBegin, boltCommit                   = 0x11, 0x12
	boltSuccess, boltRecord                 = 0x70, 0x71
)

const boltMagic, boltVersion = "\x60\x60\xB0\x17", "\x00\x00\x04\x05"

var errNotBolt = errors.New("the server does not speak Bolt 5.4")

// DialBolt connects and logs in. The connection is a [Transactor].
func (e Endpoint) DialBolt() (Conn, error) {
	conn, err := e.dial()
	if err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	c := &boltConn{Conn: conn, database: e.Database, reader: bufio.NewReaderSize(conn, 64<<10)}
	c.beginRead = message(boltBegin, c.options("mode", "r"))
	c.beginWrite = message(boltBegin, c.options())
	c.commit = message(boltCommit)
	if err := c.login(e.Key); err != nil {
		_ = conn.Close()
		return nil, fmt.Errorf("log in at %s: %w", e.Address, err)
	}
	return c, nil
}

// login sends the key only to a server that has agreed on the version.
func (c *boltConn) login(key string) error {
	if err := c.SetDeadline(time.Now().Add(dialTimeout)); err != nil {
		return err
	}
	if _, err := c.Write(append([]byte(boltMagic+boltVersion), make([]byte, 12)...)); err != nil {
		return err
	}
	var version [len(boltVersion)]byte
	if _, err := io.ReadFull(c.reader, version[:]); err != nil || string(version[:]) != boltVersion {
		return errors.Join(errNotBolt, err)
	}
	const agent = "nexus-bench/1"
	fields := packstream.AppendString(packstream.AppendString(packstream.AppendMapSize(nil, 2), "user_agent"), agent)
	hello := message(boltHello, append(packstream.AppendString(fields, "bolt_agent"), textMap("product", agent)...)) // which Bolt requires since 5.3
	if err := c.Exchange(append(hello, message(boltLogon, textMap("scheme", "bearer", "credentials", key))...)); err != nil {
		return err
	}
	return c.SetDeadline(time.Time{})
}

// Prepare implements Conn: a RUN, and a PULL of all rows.
func (c *boltConn) Prepare(s Statement) (Request, error) {
	parameters := textMap()
	if s.Parameters != nil {
		text, err := json.Marshal(s.Parameters)
		if err != nil {
			return Request{}, err
		}
		values, err := value.FromJSON(text)
		if err != nil {
			return Request{}, err
		}
		parameters = packstream.AppendValue(nil, values, packstream.Form{})
	}
	all := packstream.AppendInt(packstream.AppendString(packstream.AppendMapSize(nil, 1), "n"), -1)
	r := Request{text: append(message(boltRun, packstream.AppendString(nil, s.Text), parameters, c.options()), message(boltPull, all)...)}
	id := packstream.AppendInt(packstream.AppendString(nil, "id"), FirstNumber)
	if at := bytes.Index(r.text, id); at >= 0 {
		r.binary = at + len(id) - 4
	}
	return r, nil
}

// options encodes the options of a RUN or BEGIN: the given keys and values, and the database.
func (c *boltConn) options(texts ...string) []byte {
	if c.database != "" {
		texts = append(texts, "db", c.database)
	}
	return textMap(texts...)
}

// Begin implements Transactor.
func (c *boltConn) Begin(writes bool) error {
	if writes {
		return c.exchange(c.beginWrite, 1, skipRecord)
	}
	return c.exchange(c.beginRead, 1, skipRecord)
}

// Commit implements Transactor.
func (c *boltConn) Commit() error { return c.exchange(c.commit, 1, skipRecord) }

// Exchange implements Conn.
func (c *boltConn) Exchange(request []byte) error { return c.exchange(request, 2, skipRecord) }

func skipRecord() error { return nil }

// Rows implements Conn.
func (c *boltConn) Rows(request []byte) (rows [][]string, err error) {
	err = c.exchange(request, 2, func() error {
		row, err := c.field(value.KindList)
		if err == nil {
			rows = append(rows, cells(row.List()))
		}
		return err
	})
	return rows, err
}

// exchange sends a request of so many messages, and reads up to the end of the last answer.
func (c *boltConn) exchange(request []byte, messages int, record func() error) error {
	if _, err := c.Write(request); err != nil {
		return fmt.Errorf("send: %w", err)
	}
	for open := messages; open > 0; {
		if err := c.read(); err != nil {
			return fmt.Errorf("read: %w", err)
		}
		switch c.message[1] {
		case boltSuccess:
			open--
		case boltRecord:
			if err := record(); err != nil {
				return err
			}
		default:
			return c.refusal()
		}
	}
	return nil
}

// read reads one message. Empty chunks before it only keep the connection alive.
func (c *boltConn) read() error {
	for c.message = c.message[:0]; len(c.message) < maxAnswer; {
		if _, err := io.ReadFull(c.reader, c.size[:]); err != nil {
			return err
		}
		have := len(c.message)
		size := int(binary.BigEndian.Uint16(c.size[:]))
		if size == 0 && have >= 2 {
			return nil
		}
		c.message = slices.Grow(c.message, size)[:have+size]
		if _, err := io.ReadFull(c.reader, c.message[have:]); err != nil {
			return err
		}
	}
	return fmt.Errorf("a message has more than %d bytes", maxAnswer)
}

// field decodes the only field of the last message.
func (c *boltConn) field(kind value.Kind) (value.Value, error) {
	v, err := packstream.NewReader(c.message[2:], nil).Value()
	if err == nil && v.Kind() != kind {
		err = errNotBolt
	}
	return v, err
}

func (c *boltConn) refusal() error {
	failure, err := c.field(value.KindMap)
	if err != nil {
		return err
	}
	code, _ := failure.Map().Lookup("code")
	detail, _ := failure.Map().Lookup("message")
	return &Refusal{Code: cell(code), Detail: cell(detail)}
}

// message returns a message in its chunks.
func message(tag byte, fields ...[]byte) (chunks []byte) {
	whole := append(packstream.AppendStruct(nil, tag, len(fields)), slices.Concat(fields...)...)
	for chunk := range slices.Chunk(whole, math.MaxUint16) {
		chunks = append(binary.BigEndian.AppendUint16(chunks, uint16(len(chunk))), chunk...)
	}
	return append(chunks, 0, 0)
}

// textMap encodes a map from its keys and values, which alternate.
func textMap(texts ...string) []byte {
	encoded := packstream.AppendMapSize(nil, len(texts)/2)
	for _, text := range texts {
		encoded = packstream.AppendString(encoded, text)
	}
	return encoded
}

func cells(values []value.Value) []string {
	row := make([]string, len(values))
	for i, v := range values {
		row[i] = cell(v)
	}
	return row
}

// cell returns a text or a number as text, and of any other value its kind.
func cell(v value.Value) string {
	if v.Kind() == value.KindString {
		return v.Str()
	}
	if number, ok := v.Number(); ok {
		return strconv.FormatFloat(number, 'f', -1, 64)
	}
	return v.Kind().String()
}
