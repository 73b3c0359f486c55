package bounds

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"io"
	"math"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/scripts/test/size"
)

// Markers of PackStream, with a length of 32 bits, and tags of Bolt's messages.
const (
	packedText, packedList, packedMap, packedEmptyMap = 0xd2, 0xd6, 0xda, "\xa0"
	tagHello, tagRun, tagBegin, tagRoute, tagSuccess  = 0x01, 0x10, 0x11, 0x66, 0x70
)

func packed(marker byte, length int, content string) string {
	return string(binary.BigEndian.AppendUint32([]byte{marker}, uint32(length))) + content
}

func packText(text string) string { return packed(packedText, len(text), text) }

func packEntry(key, value string) string { return packed(packedMap, 1, packText(key)+value) }

// boltMessage returns a message in chunks.
func boltMessage(tag byte, fields ...string) string {
	var out []byte
	for chunk := range slices.Chunk(append([]byte{0xb0 + byte(len(fields)), tag}, strings.Join(fields, "")...), math.MaxUint16) {
		out = append(binary.BigEndian.AppendUint16(out, uint16(len(chunk))), chunk...)
	}
	return string(out) + "\x00\x00"
}

// askBolt logs in with Bolt 4.4 and sends a message. Its answer counts as 200 or 400, or as 503 if it speaks of memory or size.
func (r *rig) askBolt(ctx context.Context, message []byte, a *answer) {
	conn, err := net.Dial("tcp", r.node.BoltAddress)
	if err != nil {
		r.t.Error(err)
		return
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	login := packText("user_agent") + packText("bounds/1") + packText("scheme") + packText("bearer") + packText("credentials") + packText(r.key)
	_, err = io.WriteString(conn, "\x60\x60\xb0\x17\x00\x00\x04\x04"+strings.Repeat("\x00", 12)+boltMessage(tagHello, packed(packedMap, 3, login)))
	_, badVersion := io.ReadFull(conn, make([]byte, 4))
	if welcome := readBolt(conn); cmp.Or(err, badVersion) != nil || len(welcome) < 2 || welcome[1] != tagSuccess {
		if ctx.Err() == nil {
			r.t.Errorf("the login: got %q", welcome)
		}
		return
	}
	_, _ = conn.Write(message) // the answer tells the rest
	got := readBolt(conn)
	switch a.head.Write(got[:min(len(got), 200)]); {
	case len(got) > 1 && got[1] == tagSuccess:
		a.status = http.StatusOK
	case bytes.Contains(got, []byte("memory")) || bytes.Contains(got, []byte("bytes")):
		a.status = http.StatusServiceUnavailable
	default:
		a.status = http.StatusBadRequest
	}
}

// readBolt returns the first chunk of the next message, or nil.
func readBolt(conn net.Conn) []byte {
	var length uint16
	for length == 0 {
		if binary.Read(conn, binary.BigEndian, &length) != nil {
			return nil
		}
	}
	chunk := make([]byte, length)
	if _, err := io.ReadFull(conn, chunk); err != nil {
		return nil
	}
	return chunk
}

func TestBolt_StaysWithinBounds(t *testing.T) {
	r := newRig(t)
	numbers := func(bytes int) string {
		return packEntry("x", packed(packedList, bytes, strings.Repeat("\x01", bytes)))
	}
	inputs := []input{
		{name: "RUN", body: func(bytes int) string {
			return boltMessage(tagRun, packText("RETURN 1"), numbers(bytes), packedEmptyMap)
		}},
		{name: "a text", body: func(bytes int) string {
			return boltMessage(tagRun, packText("RETURN 1"), packEntry("x", packText(strings.Repeat("é", bytes/2))), packedEmptyMap)
		}},
		{name: "BEGIN", body: func(bytes int) string { return boltMessage(tagBegin, packEntry("tx_metadata", numbers(bytes))) }},
		{name: "ROUTE", body: func(bytes int) string {
			return boltMessage(tagRoute, numbers(bytes), packed(packedList, 0, ""), packedEmptyMap)
		}},
	}
	for _, in := range inputs[:size.Long(1, len(inputs))] {
		t.Run(in.name, func(t *testing.T) { r.attack(t, methodBolt, "", in) })
	}
}
