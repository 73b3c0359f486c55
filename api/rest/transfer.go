package rest

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query/bulk"
	"github.com/hivellm/nexus/api/rest/openapi"
	"github.com/hivellm/nexus/api/transfer"
	"github.com/hivellm/nexus/api/transfer/export"
	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// transferHandlers serves imports and exports of files.
type transferHandlers struct {
	transfers    *bulk.Transfers
	maxBodyBytes int64
}

func (transferHandlers) From(s *Server) transferHandlers {
	return transferHandlers{s.service.Transfers(), s.maxBodyBytes}
}

// ingestOptions returns the parameters of POST /ingest that package source checks.
func ingestOptions() (names []string) {
	for _, option := range source.Options {
		names = append(names, strings.ReplaceAll(option.Name, "-", "_"))
	}
	return names
}

func describeIngest() openapi.Operation {
	o := openapi.Describe("ingest", "Import CSV, JSON Lines, a Cypher script or GraphML").Query("database", "dry_run", "on_error", "step_size").Query(ingestOptions()...)
	for _, format := range export.Formats {
		o = o.TakesMedia(format.MediaType)
	}
	return o.TakesMedia(echo.MIMEMultipartForm).Returns(http.StatusOK, transfer.Report{})
}

func describeExport() openapi.Operation {
	o := openapi.Describe("exportDatabase", "Export a database").Query("database", "format", "only")
	for _, format := range export.Formats {
		o = o.ReturnsMedia(http.StatusOK, format.MediaType)
	}
	return o
}

// transfer reads what all routes of this file have in common.
func (c *call) transfer() bulk.Transfer {
	return bulk.Transfer{Principal: c.principal, Database: c.database(), IdempotencyKey: c.idempotencyKey(), Charge: &c.charge, Request: c.load}
}

// parsed reads a query parameter into a variable, which an absent one leaves as it is.
func parsed[T any](c *call, name string, into *T, parse func(string) (T, error)) (err error) {
	if !c.parameters.Has(name) {
		return nil
	}
	if *into, err = parse(c.query(name)); err != nil {
		return apierror.New(apierror.BadRequest, "The query parameter %s is invalid: %v", name, err)
	}
	return nil
}

// ingest is POST /ingest.
func (h transferHandlers) ingest(c *call) error {
	in := bulk.Ingestion{Load: c.load, Options: source.Given{}}
	t := c.transfer()
	err := cmp.Or(parsed(c, "dry_run", &in.DryRun, func(text string) (bool, error) { return strconv.ParseBool(cmp.Or(text, "true")) }),
		parsed(c, "on_error", &in.Skip, transfer.ParseOnError), parsed(c, "step_size", &in.StepSize, transfer.ParseStepSize))
	if err != nil {
		return err
	}
	for _, name := range ingestOptions() {
		if values := c.parameters[name]; values != nil {
			in.Options[strings.ReplaceAll(name, "_", "-")] = values
		}
	}
	if in.Files, err = c.files(h.maxBodyBytes, in.Options); err != nil {
		return err
	}
	report, err := h.transfers.Ingest(c.context, t, in)
	if err != nil && in.DryRun && report.Tables != nil {
		return &dryRunError{err, report.Tables}
	} else if err != nil {
		return err
	}
	return c.answerInTime(report)
}

// dryRunError is the error of a dry run, whose response shows the tables so that their mapping can be corrected.
type dryRunError struct {
	error
	tables []source.TableMapping
}

// Unwrap returns the cause.
func (e *dryRunError) Unwrap() error { return e.error }

// answerInTime answers on a route that has no write deadline of its own.
func (c *call) answerInTime(answer any) error {
	c.allowDelivery()
	return c.answer(http.StatusOK, answer)
}

func (c *call) allowDelivery() {
	_ = http.NewResponseController(c.response).SetWriteDeadline(time.Now().Add(deliveryTimeout)) // a recorder of a test has no deadlines
}

// checkImport is POST /ingest/check.
func (h transferHandlers) checkImport(c *call) error {
	var growth tenancy.Usage
	count := func(text string) (uint64, error) { return strconv.ParseUint(text, 10, 60) }
	t := c.transfer()
	err := cmp.Or(parsed(c, "nodes", &growth.Nodes, count), parsed(c, "relationships", &growth.Relationships, count), parsed(c, "bytes", &growth.Bytes, count))
	if err != nil {
		return err
	}
	target, err := h.transfers.ImportTarget(c.context, t, growth)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, target)
}

// importStep is POST /ingest/steps.
func (h transferHandlers) importStep(c *call) error {
	var one step.Step
	t := c.transfer()
	err := cmp.Or(parsed(c, "on_error", &one.Skip, transfer.ParseOnError), parsed(c, "more", &one.More, strconv.ParseBool), parsed(c, "number", &one.Number, func(text string) (uint32, error) {
		n, err := strconv.ParseUint(text, 10, 32)
		return uint32(n), err
	}))
	if err != nil {
		return err
	}
	if one.Data, err = c.hold(&upload{call: c}, step.MaxBytes); err != nil {
		return err
	}
	if len(one.Data) > step.MaxBytes {
		return apierror.New(apierror.PayloadTooLarge, "A step has at most %d bytes", step.MaxBytes)
	}
	receipt, err := h.transfers.ImportStep(c.context, t, one)
	if err != nil {
		return err
	}
	return c.answerInTime(receipt)
}

// export is GET /export. An error after the first bytes closes the connection.
func (h transferHandlers) export(c *call) error {
	what, err := export.New(c.query("format"), c.query("only"))
	if err != nil {
		return err
	}
	items, err := h.transfers.Export(c.context, c.transfer(), what, download{c, what.Format})
	lifecycleOf(c.echo).Rows = int64(items)
	return err
}

// download is the body of an export.
type download struct {
	call   *call
	format export.Format
}

// SetCursor sets the header with the cursor of the exported version.
func (d download) SetCursor(cursor string) { d.call.response.Header().Set(types.HeaderCursor, cursor) }

// Write implements io.Writer.
func (d download) Write(p []byte) (int, error) {
	if header := d.call.response.Header(); !d.call.response.Committed {
		header.Set(echo.HeaderContentType, d.format.MediaType+"; charset=utf-8")
		header.Set(echo.HeaderContentDisposition, `attachment; filename="export.`+d.format.Name+`"`)
	}
	d.call.allowDelivery()
	n, err := d.call.response.Write(p)
	if err != nil {
		return n, apierror.New(apierror.BadRequest, "The client did not read the export to its end")
	}
	return n, nil
}
