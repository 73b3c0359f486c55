package changes

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/query/databases"
	"github.com/hivellm/nexus/api/txn/running"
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
	Machine *fsm.StateMachine
	Gate    *admission.Gate
	// Recent learns of the waiting requests, so that their tenants' data expires as promptly as that of others in use.
	Recent *running.Recent
	// Leaving reports whether this node is stopping or being drained.
	Leaving func() bool
}

// Reader serves the routes of changes. It is safe for concurrent use. Its errors are *apierror.Error.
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
	page := &page{Request: request, machine: r.config.Machine, budget: loadBudget{load: request.Load}}
	request.Load.Describe(tenancy.PermissionDataExport.Name(), p.Binding().Resolve(request.Database))
	page.Next = request.After
	page.Events = []types.Change{}
	page.selectors, err = ParseSelectors(request.Selectors, &page.budget)
	request.Load.Yield()
	if err != nil {
		return none, err
	}
	err = r.follow(ctx, p, tenancy.PermissionDataExport, request.Wait, request.Load, page.fill)
	if err == nil && len(page.Events) > 0 {
		err = gate.Charge(ctx, p, false, request.Charge)
	}
	if err != nil {
		return none, err
	}
	gate.CountWork(p, uint64(len(page.Events)), 0) // the load has billed the time
	return page.ChangePage, nil
}

// page is an answer that is being filled.
type page struct {
	*Request
	types.ChangePage
	machine        *fsm.StateMachine
	selectors      Selectors
	bytes, scanned int
	budget         loadBudget
	// ran is the processor time of the earlier scans.
	ran time.Duration
}

// fill adds the events that the database has now, and reports whether the answer is complete.
func (p *page) fill(registry *fsm.Registry) (complete bool, err error) {
	for range maxRestarts {
		if complete, err = p.scan(registry); !errors.Is(err, errGap) || p.Next != types.AfterEarliest {
			break
		}
		// trimming has overtaken the scan, and the reader has no cursor to lose
		p.Events = p.Events[:0]
		p.bytes = 0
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
	renderer := Renderer{DatabaseName: databases.DisplayName(database.Name), DatabaseID: databases.ID(p.machine, at)}
	if account, ok := registry.Account(at.Tenant); ok {
		renderer.IDForm = answer.IDForm(account.Cypher)
	}
	began := p.Load.Ran()
	defer func() {
		_ = scanner.Close() // the next scan meets its error again
		p.Load.Yield()
		p.ran += p.Load.Ran() - began
	}()
	for scanner.At != scanner.Current() && !complete {
		before := scanner.At
		err := p.addNext(scanner, &renderer)
		if large, is := errors.AsType[*tooLargeError](err); is && len(p.Events) == 0 {
			return false, large.refusal()
		} else if is { // it may fit into an answer of its own
			p.Next = FormatCursor(before)
			p.More = true
			return true, nil
		} else if err != nil {
			return false, err
		}
		complete = len(p.Events) == cmp.Or(p.Limit, defaultLimit) || p.bytes >= maxAnswerBytes || p.scanned+scanner.Bytes >= maxScannedBytes ||
			p.ran+p.Load.Ran()-began >= maxScanTime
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
	return stream.Scan(from, &p.budget), err
}

// tooLargeError says that an answer with an event would need more memory than this node has for all requests.
type tooLargeError struct{ event graph.Cursor }

// Error implements error.
func (*tooLargeError) Error() string { return "an event is too large" }

// refusal is the answer if that is the first event. Trying again would not help, so it tells the reader how to go on.
func (e *tooLargeError) refusal() *apierror.Error {
	id := FormatCursor(e.event)
	refused := apierror.New(apierror.QueryLimitExceeded, "The event %s needs more memory than this node has for all queries", id)
	refused.Hint = "Have memory.budget raised, leave the event out with selectors, or go on without it with \"after\": \"" + id + "\""
	return refused
}

func (p *page) addNext(scanner *Scanner, renderer *Renderer) error {
	change, err := scanner.Next()
	if err != nil {
		return err
	}
	if chosen, err := p.selectors.Match(change); err != nil || !chosen {
		return err
	}
	rendered, err := renderer.JSON(change)
	size := len(rendered.Metadata) + len(rendered.Event)
	if err == nil {
		err = cmp.Or(scanner.Close(), p.Load.Grow(int64(size)), p.budget.Charge(size), p.budget.Charge(-size)) // the response
	}
	if errors.Is(err, running.ErrRequestMemory) {
		return &tooLargeError{change.Cursor}
	} else if err != nil {
		return err
	}
	p.Events = append(p.Events, rendered)
	p.bytes += size
	return nil
}
