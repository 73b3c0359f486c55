package load

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
)

const (
	// firstBuffer is the initial size of a connection's buffer, maxAnswer its maximum.
	firstBuffer = 8 << 10
	maxAnswer   = 16 << 20
)

// errAnswer is the error for a response that this package cannot read.
var errAnswer = errors.New("not an HTTP/1.1 response with a Content-Length")

// HTTPConn is a Conn that speaks HTTP/1.1: no header map, and no JSON under load.
type HTTPConn struct {
	net.Conn
	endpoint Endpoint
	buffer   []byte
}

// DialHTTP returns an [*HTTPConn].
func (e Endpoint) DialHTTP() (Conn, error) {
	conn, err := e.dial()
	if err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	return &HTTPConn{Conn: conn, endpoint: e, buffer: make([]byte, firstBuffer)}, nil
}

// Post returns a POST to path. Each use replaces every [Hole] in body with its number.
func (e Endpoint) Post(path, body string) Request {
	head := fmt.Sprintf("POST %s%s HTTP/1.1\r\nHost: %s\r\n", e.Prefix, path, e.Address)
	if e.Key != "" {
		head += "Authorization: Bearer " + e.Key + "\r\n"
	}
	return NewRequest(fmt.Appendf(nil, "%sAccept: */*\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", head, len(body), body))
}

// Prepare implements Conn.
func (c *HTTPConn) Prepare(s Statement) (Request, error) {
	fields := map[string]any{"query": s.Text, "parameters": s.Parameters}
	if c.endpoint.Database != "" {
		fields["database"] = c.endpoint.Database
	}
	if c.endpoint.Local {
		fields["consistency"] = "local"
	}
	var body strings.Builder
	encoder := json.NewEncoder(&body)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(fields)
	return c.endpoint.Post("/cypher", body.String()), err
}

// Exchange implements Conn.
func (c *HTTPConn) Exchange(request []byte) error {
	_, err := c.Body(request)
	return err
}

// Rows implements Conn.
func (c *HTTPConn) Rows(request []byte) ([][]string, error) {
	body, err := c.Body(request)
	if err != nil {
		return nil, err
	}
	var answer struct{ Rows [][]any }
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	if err := decoder.Decode(&answer); err != nil {
		return nil, fmt.Errorf("decode the response: %w", err)
	}
	rows := make([][]string, len(answer.Rows))
	for i, row := range answer.Rows {
		for _, v := range row {
			rows[i] = append(rows[i], fmt.Sprint(v))
		}
	}
	return rows, nil
}

// Body is Exchange that returns the body of the answer, which is valid until the next call.
func (c *HTTPConn) Body(request []byte) ([]byte, error) {
	status, body, err := c.exchange(request)
	if err != nil || status == http.StatusOK {
		return body, err
	}
	refusal := &Refusal{}
	if json.Unmarshal(body, refusal) != nil || refusal.Code == "" {
		refusal = &Refusal{Code: strconv.Itoa(status), Detail: string(body)}
	}
	return nil, refusal
}

// exchange sends a request and reads the response. The body is valid until the next call.
func (c *HTTPConn) exchange(request []byte) (status int, body []byte, err error) {
	if _, err := c.Write(request); err != nil {
		return 0, nil, fmt.Errorf("send: %w", err)
	}
	have := 0
	head := 0
	length := -1
	for length < 0 || have < head+length {
		if have == len(c.buffer) {
			if len(c.buffer) >= maxAnswer {
				return 0, nil, errAnswer
			}
			c.buffer = append(c.buffer, make([]byte, len(c.buffer))...)
		}
		n, err := c.Read(c.buffer[have:])
		have += n
		if err != nil {
			return 0, nil, fmt.Errorf("read: %w", err)
		}
		if length < 0 {
			if head, status, length, err = parseHead(c.buffer[:have]); err != nil {
				return 0, nil, err
			}
		}
	}
	return status, c.buffer[head : head+length], nil
}

var contentLength = []byte("Content-Length: ")

// parseHead returns the length of the header, the status and the length of the body, which is -1 while the header is
// incomplete. It reads each line once, so that more headers hardly cost the client any time.
func parseHead(got []byte) (head, status, length int, err error) {
	for length = -1; ; {
		end := bytes.IndexByte(got[head:], '\n')
		if end < 0 {
			return 0, 0, -1, nil
		}
		line := got[head : head+end]
		first := head == 0
		head += end + 1
		switch {
		case first:
			if len(line) < 12 {
				return 0, 0, 0, fmt.Errorf("%w: %.100q", errAnswer, got)
			}
			if status, err = strconv.Atoi(string(line[9:12])); err != nil {
				return 0, 0, 0, fmt.Errorf("%w: %w", errAnswer, err)
			}
		case len(line) <= 1: // an empty line, perhaps with its carriage return
			if length < 0 {
				return 0, 0, 0, fmt.Errorf("%w: %.100q", errAnswer, got)
			}
			return head, status, length, nil
		case len(line) > len(contentLength) && bytes.EqualFold(line[:len(contentLength)], contentLength):
			if length, err = strconv.Atoi(string(bytes.TrimSpace(line[len(contentLength):]))); err != nil || length < 0 {
				return 0, 0, 0, fmt.Errorf("%w: %.100q", errAnswer, got)
			}
		}
	}
}
