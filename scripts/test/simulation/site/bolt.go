package site

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"strings"
	"time"
)

// Bolt is a session of Bolt 5.0, written from the specification: Neo4j's driver cannot dial a network in memory. It runs queries
// without parameters that return one integer.
type Bolt struct{ conn net.Conn }

// BoltFailure is a FAILURE, with Neo4j's code.
type BoltFailure struct{ Code, Text string }

func (f *BoltFailure) Error() string { return fmt.Sprintf("%s: %q", f.Code, f.Text) }

// DialBolt opens a session. The caller must close it.
func (s *Site) DialBolt(address, key string) (*Bolt, error) {
	conn, err := s.dial(context.Background(), nil, address)
	if err != nil {
		return nil, err
	}
	return OpenBolt(conn, key)
}

// OpenBolt logs in on a connection, which it closes if that fails.
func OpenBolt(conn net.Conn, key string) (*Bolt, error) {
	b := &Bolt{conn}
	err := b.write([]byte("\x60\x60\xb0\x17\x00\x00\x00\x05" + strings.Repeat("\x00", 12)))
	if err == nil {
		_, err = b.read(4)
	}
	if err == nil {
		_, err = b.ask("\xb1\x01\xa3" + packed("user_agent", "simulation", "scheme", "bearer", "credentials", key))
	}
	if err != nil {
		b.Close()
		return nil, err
	}
	return b, nil
}

// Close ends the session, and with it an open transaction.
func (b *Bolt) Close() { _ = b.conn.Close() }

// Begin begins a transaction.
func (b *Bolt) Begin(database string) error {
	_, err := b.ask("\xb1\x11\xa1" + packed("db", database))
	return err
}

// Reset ends the state after a failure.
func (b *Bolt) Reset() error {
	_, err := b.ask("\xb0\x0f")
	return err
}

// Run runs a statement, of the transaction if there is one.
func (b *Bolt) Run(query string) (int, error) {
	if _, err := b.ask("\xb3\x10" + packed(query) + "\xa0\xa0"); err != nil {
		return 0, err
	}
	records, err := b.ask("\xb1\x3f\xa1" + packed("n") + "\xff")
	if err != nil {
		return 0, err
	}
	if len(records) == 1 && records[0][0] == 0x91 { // a list of one value
		switch value := records[0][1:]; {
		case len(value) == 1 && (value[0] < 0x80 || value[0] >= 0xf0):
			return int(int8(value[0])), nil
		case value[0] == 0xc9:
			return int(int16(binary.BigEndian.Uint16(value[1:]))), nil
		case value[0] == 0xca:
			return int(int32(binary.BigEndian.Uint32(value[1:]))), nil
		}
	}
	panic(fmt.Sprintf("%s returns %q, want one integer", query, records))
}

// Commit commits the transaction.
func (b *Bolt) Commit() error {
	_, err := b.ask("\xb0\x12")
	return err
}

// Rollback rolls the transaction back.
func (b *Bolt) Rollback() error {
	_, err := b.ask("\xb0\x13")
	return err
}

// packed returns strings in PackStream.
func packed(texts ...string) string {
	var encoded []byte
	for _, text := range texts {
		encoded = append(binary.BigEndian.AppendUint16(append(encoded, 0xd1), uint16(len(text))), text...)
	}
	return string(encoded)
}

var neo4jCode = regexp.MustCompile(`Neo\.[A-Za-z]+\.[A-Za-z]+\.[A-Za-z]+`)

// ask sends a request, and returns the fields of the records before its SUCCESS.
func (b *Bolt) ask(request string) (records [][]byte, err error) {
	const success, record = 0x70, 0x71
	if err := b.write(append(binary.BigEndian.AppendUint16(nil, uint16(len(request))), request+"\x00\x00"...)); err != nil {
		return nil, err
	}
	for {
		switch message, err := b.message(); {
		case err != nil:
			return nil, err
		case len(message) == 0: // it keeps the connection alive
			if err := b.conn.SetReadDeadline(time.Now().Add(RequestTimeout)); err != nil {
				return nil, err
			}
		case message[1] == record:
			records = append(records, message[2:])
		case message[1] == success:
			return records, nil
		default:
			return nil, &BoltFailure{string(neo4jCode.Find(message)), string(message)}
		}
	}
}

func (b *Bolt) message() (message []byte, err error) {
	for {
		size, err := b.read(2)
		if err != nil {
			return nil, err
		}
		chunk, err := b.read(int(binary.BigEndian.Uint16(size)))
		if err != nil || len(chunk) == 0 {
			return message, err
		}
		message = append(message, chunk...)
	}
}

func (b *Bolt) write(data []byte) error {
	_, err := b.conn.Write(data)
	return errors.Join(err, b.conn.SetReadDeadline(time.Now().Add(RequestTimeout)))
}

func (b *Bolt) read(n int) ([]byte, error) {
	data := make([]byte, n)
	_, err := io.ReadFull(b.conn, data)
	return data, err
}
