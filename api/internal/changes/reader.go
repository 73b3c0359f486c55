package changes

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/answer"
	"github.com/hivellm/nexus/api/internal/databases"
	"github.com/hivellm/nexus/api/running"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// defaultLimit is the most events of an answer, unless its request says otherwise.
	defaultLimit = 1000
	// An answer ends with the event that brings it to maxAnswerBytes, or its scan to maxScannedBytes.
	maxAnswerBytes, maxScannedBytes = 4 << 20, 8 << 20
	// maxScanTime ends an answer too, since many selectors multiply the work for each byte.
	maxScanTime = 100 * time.Millisecond
	// maxRestarts bounds the scans of one read from the earliest event.
	maxRestarts = 8
	// catchUpTimeout bounds the strong read with which a request begins.
	catchUpTimeout = 30 * time.Second
)

// Config holds what a Reader depends on. All fields are required.
type Config struct {
	Machine *fsm.Machine
	Gate    *admission.Gate
	// Leaving reports whether this node is stopping or being drained.
	Leaving func() bool
}

// Reader serves the routes of changes. It is safe for concurrent use. Its errors are *refusal.Error.
type Reader struct {
	config  Config
	waiters *waiters
}

// NewReader returns a reader.
func NewReader(c Config) *Reader {
	return &Reader{config: c, waiters: &waiters{mustEnd: func() bool { return c.Leaving() || c.Gate.Stale() }}}
}

// Request is POST /changes.
type Request struct {
	Principal       tenancy.Principal
	Database, After string
	Selectors       []value.Value
	// Limit is 0 for the default.
	Limit  int
	Wait   Wait
	Load   *running.Load
	Charge *admission.Charge
}

// Read returns the events after a cursor, as of a strong read or later. If there are none, it waits for the first.
func (r *Reader) Read(ctx context.Context, request Request) (types.ChangePage, error) {
	page, err := r.read(ctx, &request)
	if err != nil {
		return types.ChangePage{}, r.config.Gate.Explain(err)
	}
	return page, nil
}

func (r *Reader) read(ctx context.Context, request *Request) (none types.ChangePage, err error) {
	p, gate := request.Principal, r.config.Gate
	page := &page{Request: request, machine: r.config.Machine}
	page.Next, page.Events = request.After, []types.Change{}
	if page.selectors, err = ParseSelectors(request.Selectors); err != nil {
		return none, err
	}
	err = r.follow(ctx, p, tenancy.FunctionDataExport, request.Wait, page.fill)
	if err == nil && len(page.Events) > 0 {
		err = gate.Charge(ctx, p, false, request.Charge)
	}
	if err != nil {
		return none, err
	}
	if page.scanned > 0 {
		gate.CountWork(p, uint64(len(page.Events)), page.ran)
	}
	return page.ChangePage, nil
}

// page is an answer that is being filled.
type page struct {
	*Request
	types.ChangePage
	machine        *fsm.Machine
	selectors      Selectors
	bytes, scanned int
	ran            time.Duration
}

// fill adds the events that the database has now, and reports whether the answer is complete.
func (p *page) fill(registry *fsm.Registry) (complete bool, err error) {
	for range maxRestarts {
		if complete, err = p.scan(registry); !errors.Is(err, errGap) || p.Next != types.AfterEarliest {
			break
		}
		p.Events, p.bytes = p.Events[:0], 0 // trimming has overtaken the scan, and the reader has no cursor to lose
	}
	return complete, err
}

func (p *page) scan(registry *fsm.Registry) (complete bool, err error) {
	database, err := admission.FindDatabaseFor(registry, p.Principal, p.Database)
	if err != nil {
		return false, err
	}
	at := fsm.Place{Tenant: p.Principal.Tenant(), Database: database.Number}
	scanner, err := p.open(at)
	if err != nil {
		return false, err
	}
	renderer := Renderer{DatabaseName: databases.DisplayName(database.Name), DatabaseID: databases.ID(registry, at)}
	if account, ok := registry.Account(at.Tenant); ok {
		renderer.IDForm = answer.IDForm(account.Cypher)
	}
	defer p.Load.Yield()
	for scanner.At != scanner.Current() && !complete {
		if err := p.Load.Pace(); err != nil {
			return false, err
		}
		if err := p.addNext(scanner, &renderer); err != nil {
			return false, err
		}
		complete = len(p.Events) == cmp.Or(p.Limit, defaultLimit) || p.bytes >= maxAnswerBytes || p.scanned+scanner.Bytes >= maxScannedBytes ||
			p.ran >= maxScanTime
	}
	p.Next, p.More = FormatCursor(scanner.At), scanner.At != scanner.Current()
	p.scanned += scanner.Bytes
	return complete || len(p.Events) > 0, nil
}

// open returns a scanner of the applied version that is at Next.
func (p *page) open(at fsm.Place) (*Scanner, error) {
	meta, err := p.machine.Meta(at.Tenant, at.Database)
	if err != nil {
		return nil, err
	}
	stream, err := Open(p.machine, at, meta.Capture)
	var from graph.Cursor
	switch named := p.Next == types.AfterNow || p.Next == types.AfterEarliest; {
	case errors.Is(err, errOff) && !named:
		err = errEnded
	case err != nil:
	case p.Next == types.AfterNow:
		from = stream.Current()
	case p.Next == types.AfterEarliest:
		from, err = stream.Earliest()
	default:
		from, err = ParseCursor(p.Next)
	}
	return stream.Scan(from), err
}

func (p *page) addNext(scanner *Scanner, renderer *Renderer) error {
	defer func(began time.Time) { p.ran += time.Since(began) }(time.Now())
	change, err := scanner.Next()
	if err != nil || !p.selectors.Match(change) {
		return err
	}
	row := renderer.Row(change)
	metadata, badMetadata := encode(row[3])
	event, badEvent := encode(row[4])
	size := len(metadata) + len(event)
	if err := cmp.Or(badMetadata, badEvent, p.Load.Grow(2*int64(size))); err != nil { // the response is a copy
		return err
	}
	p.Events = append(p.Events, types.Change{ID: row[0].Str(), TxID: row[1].Int(), Seq: row[2].Int(), Metadata: metadata, Event: event})
	p.bytes += size
	return nil
}

// encode returns the JSON that a query's result has for a value.
func encode(v value.Value) ([]byte, error) {
	row, err := answer.JSON.AppendRow(nil, graph.Empty(), []value.Value{v})
	if err != nil {
		return nil, err
	}
	return row[1 : len(row)-1], nil
}
