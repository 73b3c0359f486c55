package rest

import (
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/query/changes"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/graph/value"
)

// The bounds of wait_ms and limit.
const maxWaitMs, maxChanges = 300_000, 10_000

// changeHandlers serves the change streams of databases.
type changeHandlers struct {
	reader    *changes.Reader
	router    *cells.Router
	beginWait func(*call) error
}

func (changeHandlers) From(s *Server) changeHandlers {
	return changeHandlers{s.service.Components().Changes, s.cells, s.beginWait}
}

// read is POST /changes.
func (h changeHandlers) read(c *call) error {
	request := changes.Request{Principal: c.principal, Load: c.load, Charge: &c.charge}
	var waitMs int64
	err := c.fields(func(o *body.Object) {
		request.Database, request.After = o.Name("database"), o.RequiredText("after")
		o.Each("selectors", func(selector *body.Object) { request.Selectors = append(request.Selectors, selector.Whole()) })
		request.Limit, waitMs = int(o.Integer("limit", 1, maxChanges)), o.Integer("wait_ms", 0, maxWaitMs)
	})
	if err != nil {
		return err
	}
	if request.Database, err = c.databaseWith(request.Database); err != nil {
		return err
	}
	lifecycleOf(c.echo).SetDatabase(request.Database)
	request.Wait = h.wait(c, waitMs)
	page, err := h.reader.Read(c.context, request)
	c.allowDelivery()
	if err != nil {
		return err
	}
	lifecycleOf(c.echo).Rows = int64(len(page.Events))
	if wantsNDJSON(c.request.Header.Values("Accept")) {
		return c.answerEncoded(mediaNDJSON, func() ([]byte, error) { return encodeChanges(page, "", "\n", "\n", "{"), nil })
	}
	return c.answerEncoded(echo.MIMEApplicationJSON, func() ([]byte, error) { return encodeChanges(page, `{"events":[`, ",", "", "],"), nil })
}

// encodeChanges copies the JSON of the events, which encoding/json would check byte by byte. They stand between begin and end, with a
// separator after each but the last, which has its own. The cursor follows.
func encodeChanges(page types.ChangePage, begin, separator, last, end string) []byte {
	const framingBytes = 96 // of an event, and of the page
	size := framingBytes + len(page.Next)
	for _, e := range page.Events {
		size += framingBytes + len(e.ID) + len(e.Metadata) + len(e.Event)
	}
	out := append(make([]byte, 0, size), begin...)
	for i, e := range page.Events {
		out = value.AppendJSONString(append(out, `{"id":`...), e.ID)
		out = strconv.AppendInt(append(out, `,"txId":`...), e.TxID, 10)
		out = strconv.AppendInt(append(out, `,"seq":`...), e.Seq, 10)
		out = append(append(out, `,"metadata":`...), e.Metadata...)
		out = append(append(out, `,"event":`...), e.Event...)
		if i == len(page.Events)-1 {
			separator = last
		}
		out = append(append(out, '}'), separator...)
	}
	out = value.AppendJSONString(append(append(out, end...), `"next":`...), page.Next)
	return append(strconv.AppendBool(append(out, `,"more":`...), page.More), "}\n"...)
}

// list is GET /admin/changes.
func (h changeHandlers) list(c *call) error {
	var waitMs int64
	err := parsed(c, "wait_ms", &waitMs, func(text string) (int64, error) {
		n, err := strconv.ParseInt(text, 10, 64)
		if err != nil || n < 0 || n > maxWaitMs {
			return 0, fmt.Errorf("it must be an integer from 0 to %d", maxWaitMs)
		}
		return n, nil
	})
	if err != nil {
		return err
	}
	changed, err := h.reader.List(c.context, c.principal, c.query("after"), h.wait(c, waitMs))
	c.allowDelivery()
	if err != nil {
		return err
	}
	changed.OtherCells = h.router.Others()
	return c.answer(http.StatusOK, changed)
}

func (h changeHandlers) wait(c *call, ms int64) changes.Wait {
	return changes.Wait{For: time.Duration(ms) * time.Millisecond, Begin: func() error { return h.beginWait(c) }}
}
