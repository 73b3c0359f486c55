package rest

import (
	"net/http"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
)

// topHandlers serves the rankings of tenants.
type topHandlers struct{ view *health.Top }

func (topHandlers) From(s *Server) topHandlers { return topHandlers{s.service.Top()} }

// page is GET /admin/top.
func (h topHandlers) page(c *call) (err error) {
	var request types.TopRequest
	request.Sort = c.query("sort")
	request.After = c.query("after")
	request.Search = c.query("search")
	if request.Limit, err = c.limit(); err != nil {
		return err
	}
	page, err := h.view.Page(c.context, c.principal, request)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, page)
}

// rank is GET /admin/top/queries.
func (h queryHandlers) rank(c *call) error {
	limit, err := c.limit()
	if err != nil {
		return err
	}
	top, err := h.activity.Statistics().Rank(c.context, c.principal, limit)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, top)
}

// metrics is GET /metrics/tenants, in Prometheus's text format.
func (h topHandlers) metrics(c *call) error {
	count, err := c.limit()
	switch {
	case err != nil:
		return err
	case count > health.MaxBusiest:
		return apierror.New(apierror.BadRequest, `"limit" must be an integer from 1 to %d`, health.MaxBusiest)
	case count == 0:
		count = health.DefaultBusiest
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(uncheckedCollector{h.view.Busiest(count)})
	serveMetrics(c, registry)
	return nil
}

// uncheckedCollector describes nothing, so that registering it does not run a collection.
type uncheckedCollector struct{ prometheus.Collector }

// Describe implements prometheus.Collector.
func (uncheckedCollector) Describe(chan<- *prometheus.Desc) {}

// limit returns the query parameter limit, 0 if absent.
func (c *call) limit() (int, error) {
	text := c.query("limit")
	if text == "" {
		return 0, nil
	}
	limit, err := strconv.Atoi(text)
	if err != nil || limit < 1 {
		return 0, apierror.New(apierror.BadRequest, `"limit" must be an integer of at least 1`)
	}
	return limit, nil
}
