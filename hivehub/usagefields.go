package hivehub

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
)

// usageValues are what a report of the published contract can carry.
var usageValues = map[string]func(*UsageReport) any{
	"user_id":       func(r *UsageReport) any { return r.UserID },
	"period":        func(r *UsageReport) any { return r.Period },
	"nodes":         func(r *UsageReport) any { return r.State.Nodes },
	"relationships": func(r *UsageReport) any { return r.State.Relationships },
	"storage_bytes": func(r *UsageReport) any { return r.State.Bytes },
	"storage_mb":    func(r *UsageReport) any { return (r.State.Bytes + bytesPerMB - 1) / bytesPerMB },
	"databases":     func(r *UsageReport) any { return r.State.Databases },
	"requests":      func(r *UsageReport) any { return r.Totals.Requests },
	"reads":         func(r *UsageReport) any { return r.Totals.Reads },
	"writes":        func(r *UsageReport) any { return r.Totals.Writes },
	"rows_out":      func(r *UsageReport) any { return r.Totals.RowsOut },
	"bytes_in":      func(r *UsageReport) any { return r.Totals.BytesIn },
	"bytes_out":     func(r *UsageReport) any { return r.Totals.BytesOut },
	"compute_ms":    func(r *UsageReport) any { return r.Totals.ComputeMs },
}

// UsageFields maps the values that a report carries to their names at the hub. A name that begins with "?" is a query
// parameter, any other a field of the body.
type UsageFields map[string]string

// DefaultUsageFields returns the names that are guessed from HiveHub's other services.
func DefaultUsageFields() UsageFields {
	return UsageFields{"user_id": "user_id", "nodes": "node_count", "relationships": "relationship_count", "storage_bytes": "storage_bytes"}
}

// ParseUsageFields parses a list of "<value>=<name>".
func ParseUsageFields(items []string) (UsageFields, error) {
	fields, taken := UsageFields{}, map[string]bool{}
	for _, item := range items {
		value, name, _ := strings.Cut(item, "=")
		value, name = strings.TrimSpace(value), strings.TrimSpace(name)
		switch {
		case usageValues[value] == nil || strings.TrimPrefix(name, "?") == "" || !headerSafe(name):
			return nil, fmt.Errorf(`%q is not "<value>=<name>" with one of the values %s`, item, strings.Join(slices.Sorted(maps.Keys(usageValues)), ", "))
		case fields[value] != "" || taken[name]:
			return nil, fmt.Errorf("%q repeats a value or a name", item)
		}
		fields[value], taken[name] = name, true
	}
	if fields["user_id"] == "" {
		return nil, fmt.Errorf(`a report must name its user: add "user_id=<name>"`)
	}
	return fields, nil
}

// Items returns the list that ParseUsageFields parses into f, in a fixed order.
func (f UsageFields) Items() []string {
	var items []string
	for _, value := range slices.Sorted(maps.Keys(f)) {
		items = append(items, value+"="+f[value])
	}
	return items
}

// ReportTotals sends a user's current totals by the published contract. Any 2xx acknowledges them.
func (c *Client) ReportTotals(ctx context.Context, report UsageReport, fields UsageFields) error {
	if err := report.check(); err != nil {
		return invalidRequest(callUsage, err)
	}
	body, query := map[string]any{}, url.Values{}
	for value, name := range fields {
		of := usageValues[value]
		if of == nil {
			return invalidRequest(callUsage, fmt.Errorf("a report has no value %q", value))
		}
		if parameter, inQuery := strings.CutPrefix(name, "?"); inQuery {
			query.Set(parameter, fmt.Sprint(of(&report)))
		} else {
			body[name] = of(&report)
		}
	}
	_, err := c.do(ctx, request{
		call: callUsage, path: callTable[callUsage].path, query: query, body: body,
		idempotency: idempotency(report.ClusterID, report.UserID, report.Period, fmt.Sprint(report.Seq, report.State)),
	})
	return err
}
