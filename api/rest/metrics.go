package rest

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/hivellm/nexus/api"
)

// newRegistry returns the registry for GET /metrics.
func newRegistry(service *api.Service) *prometheus.Registry {
	registry := prometheus.NewRegistry()
	registry.MustRegister(service.Pipeline().Collectors()...)
	registry.MustRegister(nodeMetrics{service}, service.Health(),
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return registry
}

// metrics is GET /metrics, in Prometheus's text format.
func (s *Server) metrics(c *call) error {
	serveMetrics(c, s.registry)
	return nil
}

func serveMetrics(c *call, registry *prometheus.Registry) {
	promhttp.HandlerFor(registry, promhttp.HandlerOpts{ErrorHandling: promhttp.HTTPErrorOnError}).ServeHTTP(c.response, c.request)
}

// nodeMetrics collects the service's metrics.
type nodeMetrics struct{ service *api.Service }

// Describe implements prometheus.Collector. It describes nothing, since the set of metrics varies.
func (nodeMetrics) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (f nodeMetrics) Collect(out chan<- prometheus.Metric) {
	for _, figure := range f.service.Metrics().Figures() {
		kind := prometheus.GaugeValue
		if figure.Counter {
			kind = prometheus.CounterValue
		}
		var names, values []string
		if figure.Label != "" {
			names = []string{figure.Label}
			values = []string{figure.Of}
		}
		description := prometheus.NewDesc(figure.Name, figure.Help, names, nil)
		metric, err := prometheus.NewConstMetric(description, kind, figure.Value, values...)
		if err != nil {
			metric = prometheus.NewInvalidMetric(description, err)
		}
		out <- metric
	}
}
