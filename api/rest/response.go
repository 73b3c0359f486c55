package rest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/txn/running"
)

// writeJSON sends a response that fits in memory.
func writeJSON(w http.ResponseWriter, status int, mediaType string, answer any) error {
	encoded, err := encodeJSON(answer)
	if err != nil {
		return err
	}
	return writeEncoded(w, status, mediaType, encoded)
}

func encodeJSON(answer any) ([]byte, error) {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(answer); err != nil {
		return nil, fmt.Errorf("encode a response: %w", err)
	}
	return out.Bytes(), nil
}

func writeEncoded(w http.ResponseWriter, status int, mediaType string, encoded []byte) error {
	w.Header().Set(echo.HeaderContentType, mediaType)
	w.Header().Set(echo.HeaderContentLength, strconv.Itoa(len(encoded)))
	w.WriteHeader(status)
	_, err := w.Write(encoded)
	return err
}

// answer sends a JSON response.
func (c *call) answer(status int, answer any) error {
	return writeJSON(c.response, status, echo.MIMEApplicationJSON, answer)
}

// answerRead is answer for a tenant's request that has changed nothing, and whose response may be large. The encoding takes time slices,
// and its result counts as the request's memory for as long as the client takes to read it.
func (c *call) answerRead(answer any) error {
	if c.principal.Operator() {
		return c.answer(http.StatusOK, answer)
	}
	out := &chargedBuffer{load: c.load}
	err := jsonv2.MarshalWrite(out, answer, json.DefaultOptionsV1(), jsontext.EscapeForHTML(false))
	c.load.Yield()
	if err != nil {
		return cmp.Or(out.refused, err)
	}
	return writeEncoded(c.response, http.StatusOK, echo.MIMEApplicationJSON, append(out.text, '\n'))
}

// chargedBuffer collects a response. Each write is a checkpoint of the load, and reserves the memory that the buffer grows to.
type chargedBuffer struct {
	load    *running.Load
	text    []byte // it has room for one more byte
	refused error
}

// Write implements io.Writer.
func (b *chargedBuffer) Write(part []byte) (int, error) {
	if b.refused = b.load.Pace(); b.refused != nil {
		return 0, b.refused
	}
	if needed := len(b.text) + len(part) + 1; needed > cap(b.text) {
		size := max(needed, 2*cap(b.text))
		if b.refused = b.load.SetScratch(int64(size + cap(b.text))); b.refused != nil {
			return 0, b.refused
		}
		b.text = append(make([]byte, 0, size), b.text...)
	}
	b.text = append(b.text, part...)
	return len(part), nil
}

// answerEncoded is answerRead for an encoder without checkpoints, whose input is bounded and charged.
func (c *call) answerEncoded(mediaType string, encode func() ([]byte, error)) error {
	var encoded []byte
	err := c.load.Hold()
	if err == nil {
		encoded, err = encode()
	}
	c.load.Yield()
	if err == nil {
		err = c.load.SetScratch(int64(len(encoded)))
	}
	if err != nil {
		return err
	}
	return writeEncoded(c.response, http.StatusOK, mediaType, encoded)
}

// done sends a response without content.
func (c *call) done() error {
	c.response.WriteHeader(http.StatusNoContent)
	return nil
}

// text returns the body as UTF-8 for a JSON parser, with a time slice for that if it is large. c.load.Yield must follow.
func (c *call) text() ([]byte, error) {
	if err := c.load.HoldToDecode(c.body); err != nil {
		return nil, err
	}
	return body.Text(c.body, c.request.Header.Get(echo.HeaderContentType))
}

// fields parses the body and calls read for its fields.
func (c *call) fields(read func(*body.Object)) error { return c.fieldsBy(body.Parse, read) }

// optionalFields is like fields, but an empty body is an object without fields.
func (c *call) optionalFields(read func(*body.Object)) error {
	return c.fieldsBy(body.ParseOptional, read)
}

// decode parses the body into request, which points to a struct of package types.
func (c *call) decode(request any) error {
	return c.fields(func(o *body.Object) { o.Decode(request) })
}

// decodeOptional is like decode, but accepts an empty body.
func (c *call) decodeOptional(request any) error {
	return c.optionalFields(func(o *body.Object) { o.Decode(request) })
}

func (c *call) fieldsBy(parse func([]byte, func() error) (*body.Object, error), read func(*body.Object)) error {
	defer c.load.Yield()
	text, err := c.text()
	if err != nil {
		return err
	}
	o, err := parse(text, c.load.Pace)
	if err != nil {
		return err
	}
	read(o)
	return o.End()
}

// noBody rejects a body with any field.
func (c *call) noBody() error {
	return c.optionalFields(func(*body.Object) {})
}

// timestamp formats Unix milliseconds as RFC 3339 in UTC; 0 becomes nil.
func timestamp(ms int64) *string {
	if ms == 0 {
		return nil
	}
	text := time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z")
	return &text
}

// orNull returns nil for an empty text.
func orNull(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}
