package lifecycle

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/hivellm/nexus/tenancy"
)

// latencyBuckets are in seconds.
var latencyBuckets = []float64{.0002, .0005, .001, .002, .005, .01, .02, .05, .1, .2, .5, 1, 2, 5, 10, 30, 60}

// statusClasses are label values, indexed by the first digit of an HTTP status.
var statusClasses = [...]string{"other", "1xx", "2xx", "3xx", "4xx", "5xx"}

// metrics are those of finished requests. Label values are bounded.
type metrics struct {
	httpRequests *prometheus.CounterVec
	httpSeconds  *prometheus.HistogramVec
	bolt, rpc    socketMetrics
}

// socketMetrics are those of a frontend that has no status classes.
type socketMetrics struct {
	requests, failed prometheus.Counter
	seconds          *prometheus.HistogramVec
}

func newMetrics() *metrics {
	m := &metrics{
		httpRequests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "nexus_requests_total", Help: "HTTP requests answered, by function and status class.",
		}, []string{"function", "class"}),
		httpSeconds: newHistogram("nexus_request_seconds", "Time from the arrival of an HTTP request to the end of its response, by function."),
		bolt: socketMetrics{
			requests: newCounter("nexus_bolt_statements_total", "Statements answered over Bolt."),
			failed:   newCounter("nexus_bolt_refused_total", "Statements over Bolt that ended with a failure."),
			seconds:  newHistogram("nexus_bolt_statement_seconds", "Time from a RUN message to the end of its statement, by function."),
		},
		rpc: socketMetrics{
			requests: newCounter("nexus_rpc_requests_total", "Requests answered over RPC."),
			failed:   newCounter("nexus_rpc_refused_total", "Requests over RPC that ended with an error."),
			seconds:  newHistogram("nexus_rpc_request_seconds", "Time from the arrival of an RPC request to the end of its response, by function."),
		},
	}
	for _, f := range []tenancy.Permission{tenancy.PermissionCypherRead, tenancy.PermissionCypherWrite} { // dashboards show them before the first query
		m.bolt.seconds.WithLabelValues(f.Name())
		m.rpc.seconds.WithLabelValues(f.Name())
	}
	return m
}

func newCounter(name, help string) prometheus.Counter {
	return prometheus.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
}

func newHistogram(name, help string) *prometheus.HistogramVec {
	return prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: name, Help: help, Buckets: latencyBuckets}, []string{"function"})
}

func (m *metrics) collectors() []prometheus.Collector {
	return []prometheus.Collector{
		m.httpRequests, m.httpSeconds, m.bolt.requests, m.bolt.failed, m.bolt.seconds, m.rpc.requests, m.rpc.failed, m.rpc.seconds,
	}
}

func (m *metrics) observe(r *Request, took time.Duration) {
	switch r.frontend {
	case HTTP:
		m.observeHTTP(r, took)
	case Bolt:
		m.bolt.observe(r, took)
	case RPC:
		m.rpc.observe(r, took)
	}
}

func (m *metrics) observeHTTP(r *Request, took time.Duration) {
	name := r.name()
	class := statusClasses[0]
	if r.rejected { // it reached no route
		name = unknownPath
	}
	if digit := r.Status / 100; digit > 0 && digit < len(statusClasses) {
		class = statusClasses[digit]
	}
	m.httpRequests.WithLabelValues(name, class).Inc()
	m.httpSeconds.WithLabelValues(name).Observe(took.Seconds())
}

func (m *socketMetrics) observe(r *Request, took time.Duration) {
	m.requests.Inc()
	if r.Err != nil {
		m.failed.Inc()
	}
	if name := r.name(); name != "" {
		m.seconds.WithLabelValues(name).Observe(took.Seconds())
	}
}
