package rest

import (
	"net/http"
	"sync"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/tenancy"
)

// tenantWriter is below every response to a tenant. It counts a large write as the tenant's memory while the client is slow to read it,
// so no route can keep more than that waiting, whatever its handler reserves.
type tenantWriter struct {
	http.ResponseWriter
	service *api.Service
	tenant  tenancy.ID
}

// Write implements http.ResponseWriter.
func (w *tenantWriter) Write(p []byte) (n int, err error) {
	if len(p) < running.SlowWriteBytes {
		return w.ResponseWriter.Write(p)
	}
	return w.writeLarge(p)
}

func (w *tenantWriter) writeLarge(p []byte) (n int, err error) {
	var mu sync.Mutex // an eviction that comes late must not touch the connection's next request
	writing := true
	abort := func() {
		mu.Lock()
		defer mu.Unlock()
		if writing {
			_ = w.SetWriteDeadline(time.Now()) // fails only if Write does
		}
	}
	w.service.Retain(w.tenant, abort).CountWhileSlow(len(p), func() { n, err = w.ResponseWriter.Write(p) })
	mu.Lock()
	defer mu.Unlock()
	writing = false
	return n, err
}

// SetWriteDeadline implements running.Connection.
func (w *tenantWriter) SetWriteDeadline(deadline time.Time) error {
	return http.NewResponseController(w.ResponseWriter).SetWriteDeadline(deadline)
}

// Unwrap is for http.ResponseController.
func (w *tenantWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
