package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/hivellm/nexus/api/types"
)

// inCell is a transport that asks for a cell.
type inCell struct {
	name string
	next http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (t inCell) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	if t.name != "" {
		r.Header.Set(types.HeaderCell, t.name)
	}
	return t.next.RoundTrip(r)
}

// InCell returns a client whose operator's requests run in a cell, through the same nodes. "" names no cell.
func (c *Client) InCell(name string) *Client {
	routed := *c
	routed.cell = name
	routed.http = &http.Client{Transport: inCell{name, c.transport}, Timeout: c.http.Timeout}
	return routed.reconnect(c.Addresses()...)
}

// ListAll returns a named list in the response to a GET, joined with those of the other cells unless the client asks for one.
// Of the items with the same id, the first counts. If cells did not answer, the others' items come with the error.
// The list of tenants has each one that exists throughout, also one that moves.
func ListAll[T any](ctx context.Context, c *Client, path, name string, id func(T) string) (items []T, err error) {
	if path == tenantsPath {
		items, _, err = ListTenants(ctx, c, id)
	} else {
		items, _, err = listCells(ctx, c, path, name, id)
	}
	return items, err
}

// listCells also returns the sum of the responses' field "lost".
func listCells[T any](ctx context.Context, c *Client, path, name string, id func(T) string) (items []T, lost int, err error) {
	items = []T{}
	seen := map[string]bool{}
	read := func(from *Client) (others []string, err error) {
		var answer map[string]json.RawMessage
		var some []T
		if err = from.Into(ctx, http.MethodGet, path, nil, &answer); err == nil {
			err = json.Unmarshal(answer[name], &some)
		}
		if more := answer["other_cells"]; more != nil && err == nil {
			err = json.Unmarshal(more, &others)
		}
		if count := answer["lost"]; count != nil && err == nil {
			var here int
			err = json.Unmarshal(count, &here)
			lost += here
		}
		for _, item := range some {
			if !seen[id(item)] {
				items, seen[id(item)] = append(items, item), true
			}
		}
		return others, err
	}
	others, err := read(c)
	if err != nil {
		return nil, 0, err
	} else if c.cell != "" {
		return items, lost, nil
	}
	for _, cell := range others {
		if _, failed := read(c.InCell(cell)); failed != nil && err == nil {
			err = fmt.Errorf("the list lacks the %s of cell %s: %w", name, cell, failed)
		}
	}
	return items, lost, err
}

// Keys lists the keys of all cells, as ListAll does.
func (c *Client) Keys(ctx context.Context) ([]types.Key, error) {
	return ListAll(ctx, c, "/admin/keys", "keys", func(k types.Key) string { return k.KeyID })
}
