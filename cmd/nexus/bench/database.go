package bench

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
)

const (
	// changeTimeout bounds creating and deleting a database, which an interrupt does not end.
	changeTimeout = 30 * time.Second
	// ratePause is the wait for a rate that the load has used up.
	ratePause = 250 * time.Millisecond
)

// database is where workloads run.
type database struct {
	cluster *client.Client
	note    func(format string, args ...any)
	name    string // "" while there is none
	holds   string // the name of its data; "" once it is written to
}

// prepare sees to it that the database holds the data of a workload and nothing else, on every node.
func (d *database) prepare(ctx context.Context, w *Workload) error {
	if d.holds != "" && d.holds == w.Data.Name {
		return nil
	}
	if err := d.drop(ctx); err != nil {
		return err
	}
	if err := d.create(ctx); err != nil {
		return err
	}
	var answer types.QuerySummary
	for _, s := range slices.Concat(w.Data.Fill, w.Data.Index) {
		query := types.StatementRequest{Database: d.name, Query: s.Text, Parameters: s.Parameters}
		if err := d.cluster.Into(ctx, http.MethodPost, "/cypher", query, &answer); err != nil {
			return fmt.Errorf("fill the database: %w", err)
		}
	}
	if w.Writes() {
		return nil
	}
	d.holds = w.Data.Name
	for _, node := range d.cluster.Each() {
		query := types.CypherRequest{StatementRequest: types.StatementRequest{Database: d.name, Query: "CALL db.awaitIndexes(300)"}, Bookmark: answer.Bookmark}
		if _, err := node.Do(ctx, http.MethodPost, "/cypher", query); err != nil {
			return fmt.Errorf("wait for the data: %w", err)
		}
	}
	return nil
}

func (d *database) create(ctx context.Context) error {
	name := "bench-" + strings.ToLower(rand.Text())
	err := d.change(ctx, http.MethodPost, "/databases", types.DatabaseRequest{Name: name})
	var interrupted *client.Interrupted
	if err == nil || errors.As(err, &interrupted) || hasCode(err, apierror.UnknownOutcome) {
		d.name = name
	}
	if err != nil {
		return fmt.Errorf("create a database to measure in: %w", err)
	}
	d.note("measuring in the database %s", name)
	return nil
}

func (d *database) drop(ctx context.Context) error {
	name := d.name
	d.name, d.holds = "", ""
	if name == "" {
		return nil
	}
	if err := d.change(ctx, http.MethodDelete, "/databases/"+name, nil); err != nil && !hasCode(err, apierror.NotFound) {
		return fmt.Errorf("the database %s is left behind, delete it: %w", name, err)
	}
	return nil
}

// change sends a request to its end, also if the context has ended.
func (d *database) change(ctx context.Context, method, path string, body any) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), changeTimeout)
	defer cancel()
	for {
		_, err := d.cluster.Do(ctx, method, path, body)
		if !hasCode(err, apierror.RateLimitExceeded) {
			return err
		}
		select {
		case <-time.After(ratePause):
		case <-ctx.Done():
			return err
		}
	}
}

func hasCode(err error, code apierror.Code) bool {
	var problem *client.Problem
	return errors.As(err, &problem) && problem.Code == code
}
