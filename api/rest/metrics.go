package rest

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/hivellm/nexus/api"
)

// requestMetrics are the metrics of HTTP requests, and the registry for GET /metrics. Label values are bounded, and
// none identifies a tenant.
type requestMetrics struct {
	registry *prometheus.Registry
	requests *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
}

// latencies are the histogram's buckets in seconds.
var latencies = []float64{.0002, .0005, .001, .002, .005, .01, .02, .05, .1, .2, .5, 1, 2, 5, 10, 30, 60}

func newRequestMetrics(service *api.Service) *requestMetrics {
	s := &requestMetrics{
		registry: prometheus.NewRegistry(),
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "nexus_requests_total", Help: "HTTP requests answered, by function and status class.",
		}, []string{"function", "class"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "nexus_request_seconds", Help: "Time from the arrival of an HTTP request to the end of its response, by function.", Buckets: latencies,
		}, []string{"function"}),
	}
	s.registry.MustRegister(s.requests, s.seconds, nodeMetrics{service}, service.Health(),
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return s
}

// statusClasses are label values, indexed by the status's first digit.
var statusClasses = [...]string{"other", "1xx", "2xx", "3xx", "4xx", "5xx"}

func (s *requestMetrics) observe(function string, status int, took time.Duration) {
	if function == "" {
		function = unknownPath
	}
	class := statusClasses[0]
	if digit := status / 100; digit > 0 && digit < len(statusClasses) {
		class = statusClasses[digit]
	}
	s.requests.WithLabelValues(function, class).Inc()
	s.seconds.WithLabelValues(function).Observe(took.Seconds())
}

// metrics is GET /metrics, in Prometheus's text format.
func (s *Server) metrics(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	promhttp.HandlerFor(s.requestMetrics.registry, promhttp.HandlerOpts{ErrorHandling: promhttp.HTTPErrorOnError}).ServeHTTP(c.response, c.request)
	return nil
}

// nodeMetrics collects the service's metrics.
type nodeMetrics struct{ service *api.Service }

// Describe implements prometheus.Collector. It describes nothing, since the set of metrics varies.
func (nodeMetrics) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (f nodeMetrics) Collect(out chan<- prometheus.Metric) {
	for _, figure := range f.service.Figures() {
		kind := prometheus.GaugeValue
		if figure.Counter {
			kind = prometheus.CounterValue
		}
		var names, values []string
		if figure.Label != "" {
			names, values = []string{figure.Label}, []string{figure.Of}
		}
		description := prometheus.NewDesc(figure.Name, figure.Help, names, nil)
		metric, err := prometheus.NewConstMetric(description, kind, figure.Value, values...)
		if err != nil {
			metric = prometheus.NewInvalidMetric(description, err)
		}
		out <- metric
	}
}
