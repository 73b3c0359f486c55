package running

import (
	"context"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// smallRequest is how many bytes a request may allocate before they are charged to its tenant.
	smallRequest = 64 << 10
	// arrivalRate limits how many bytes per second of large request bodies a node reads for one tenant. The kernel
	// copies incoming data outside of any time slice, so a few fast clients could otherwise use all processors.
	arrivalRate = 64 << 20
)

// ErrRequestMemory is the ErrMemory of a request that would not fit on this node even if it were the only one.
var ErrRequestMemory = apierror.Overload("memory", "%w: this request alone needs more than all may hold; send or return fewer rows at once, or have memory.budget raised", ErrMemory)

// Owner says for whom a Load works.
type Owner struct {
	Tenant tenancy.ID
	// KeyID and AuthVersion identify the API key whose end, or whose tenant's suspension, stops the work; "" for none.
	KeyID       string
	AuthVersion uint64
	// EndsWithTenant makes a suspension stop work that belongs to no single key.
	EndsWithTenant bool
	// Job and Database are shown in lists of queries. Work without a Job is not listed: it is part of a query that is.
	Job, Database string
	// Free means that the processor time is not billed.
	Free bool
}

// RequestJob is the Job of a request until its handler names another.
const RequestJob = "request"

// RequestOf returns the owner of a principal's request. An operator's has no tenant, and is neither listed nor billed.
func RequestOf(p tenancy.Principal) Owner {
	if p.Tenant().IsZero() {
		return Owner{Free: true}
	}
	return Owner{Tenant: p.Tenant(), KeyID: p.KeyID(), AuthVersion: p.AuthVersion(), Job: RequestJob}
}

// Load accounts for all work for a tenant outside of the evaluation of a query: reading and decoding a request, building its response, and
// jobs such as a read of changes or a batch of expiry. Its memory counts towards the same limit as query memory: when the node is over that
// limit, tenants above their share get no more, and their requests may be ended. From its first Pace on it is treated as a running query, except that it needs no slot: it
// takes time slices, is listed while it has or awaits one, can be killed, ends with its API key, and is billed.
//
// A Load is not safe for concurrent use. A nil Load is valid and accounts for nothing.
type Load struct {
	table   *Table
	owner   Owner // written under the table's lock
	context context.Context

	tenant  *tenant     // nil until the request has allocated more than smallRequest
	wanted  int64       // bytes that the request has allocated
	scratch int64       // the part of them that SetScratch has reserved
	held    int64       // bytes that are charged to the tenant
	entry   *loadEntry  // nil before the first Pace; written under the table's lock
	work    *evaluation // scheduling state; nil before the first Pace and after Yield; written under the table's lock
	// delivering is the query whose rows are being sent; nil during AwaitClient.
	delivering *Query
	client     Connection // nil unless SendsTo was called
	// The table guards the next fields (loadend.go).
	wake    *func() // ends the request's wait; a pointer, so that a Load is comparable
	ended   error   // why it may begin no further query
	endedAt time.Time
	queried bool // it has begun a query, so it may have had an effect
	// shortReads is counted by ArrivedInChunks.
	shortReads int
}

// Load returns the resource account for one request or job. Its methods stop waiting when ctx ends. The caller must call Release.
func (t *Table) Load(ctx context.Context, owner Owner) *Load {
	return &Load{table: t, owner: owner, context: ctx}
}

// Grow charges memory that the caller is about to allocate. It returns ErrMemory, and charges nothing, if the node is
// short of memory and the tenant is over its share.
func (l *Load) Grow(bytes int64) error {
	if l == nil || bytes <= 0 {
		return nil
	}
	if l.wanted+bytes <= max(smallRequest, l.held) {
		l.wanted += bytes
		return nil
	}
	t := l.table
	t.mu.Lock()
	defer t.mu.Unlock()
	if l.tenant == nil {
		l.tenant = t.tenantEntry(l.owner.Tenant)
	}
	more := l.wanted + bytes - l.held
	t.charge(l.tenant, more)
	if err := t.overMemory(l.tenant); err != nil {
		t.charge(l.tenant, -more)
		if l.wanted+bytes > t.config.MemoryBytes {
			return ErrRequestMemory
		}
		return err
	}
	l.wanted += bytes
	l.held = l.wanted
	t.holdingLoads[l] = struct{}{}
	return nil
}

// SetScratch reserves working memory for the next step of a request, in place of that for the step before. It fails like Grow.
func (l *Load) SetScratch(bytes int64) error {
	if l == nil {
		return nil
	}
	if bytes < l.scratch {
		l.shrink(l.scratch - bytes)
	} else if err := l.Grow(bytes - l.scratch); err != nil {
		return err
	}
	l.scratch = bytes
	return nil
}

func (l *Load) shrink(bytes int64) {
	l.wanted -= bytes
	if l.held-l.wanted <= smallRequest { // the next step is likely to need it
		return
	}
	l.table.mu.Lock()
	defer l.table.mu.Unlock()
	kept := max(l.wanted, 1) // the table keeps the entry of a tenant that has memory
	l.table.charge(l.tenant, kept-l.held)
	l.held = kept
}

// Arrived records that bytes of a large request body were received, and sleeps as long as is needed to keep the tenant
// within its transfer rate.
func (l *Load) Arrived(bytes int) error {
	if l == nil || l.tenant == nil {
		return nil
	}
	wait := time.NewTimer(l.tenant.throttle(time.Now(), bytes))
	defer wait.Stop()
	select {
	case <-wait.C:
		return nil
	case <-l.context.Done():
		return context.Cause(l.context)
	}
}

// A read of a chunked body decodes up to 4 KiB of chunks. If that gives less than shortReadBytes, the client is slow, or most of the
// work went into framing. After freeShortReads, each such read counts as shortReadCost bytes of the tenant's transfer rate. That slows
// only the client that sends tiny chunks as fast as it can.
const shortReadBytes, freeShortReads, shortReadCost = 3 << 10, 64, 64 << 10

// ArrivedInChunks is called after each read of a chunked body. It sleeps like Arrived if the body is mostly framing, and then also
// returns the reason to stop.
func (l *Load) ArrivedInChunks(bytes int) error {
	if l == nil || bytes >= shortReadBytes {
		return nil
	}
	l.shortReads++
	if l.shortReads <= freeShortReads {
		return nil
	}
	if l.tenant == nil { // the table keeps the rate only of a tenant that has memory
		if err := l.Grow(smallRequest + 1); err != nil {
			return err
		}
	}
	if err := l.RunUninterrupted(func() {}); err != nil {
		return err
	}
	return l.Arrived(shortReadCost)
}

// Release releases the time slice and all memory charged to the request.
func (l *Load) Release() {
	if l == nil {
		return
	}
	l.Yield()
	l.unlist()
	l.wanted, l.scratch = 0, 0
	if l.tenant == nil {
		return
	}
	l.table.mu.Lock()
	defer l.table.mu.Unlock()
	l.table.charge(l.tenant, -l.held)
	delete(l.table.holdingLoads, l)
	l.tenant = nil
	l.held = 0
	l.wake = nil
}
