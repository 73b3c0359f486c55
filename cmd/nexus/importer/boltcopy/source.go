package boltcopy

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"
	"github.com/neo4j/neo4j-go-driver/v6/neo4j/config"
)

var schemes = []string{"neo4j", "neo4j+s", "neo4j+ssc", "bolt", "bolt+s", "bolt+ssc"}

// IsURL reports whether an argument names a database, and not a file.
func IsURL(argument string) bool {
	scheme, _, found := strings.Cut(argument, "://")
	return found && slices.Contains(schemes, strings.ToLower(scheme))
}

// Address says where a database is, and who reads it.
type Address struct {
	// URL has only scheme, host and routing context.
	URL string
	// User and Database are "" if the URL does not have them.
	User, Database string
}

// ParseAddress reads scheme://[user@]host[:port][/database]. Its errors never repeat the text, which may hold a password.
func ParseAddress(text string) (Address, error) {
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" || u.Fragment != "" || strings.Contains(u.Path+u.RawQuery, "@") {
		return Address{}, errors.New("the source must look like neo4j://user@host:7687/database, without a password")
	}
	if _, has := u.User.Password(); has {
		return Address{}, errors.New("other users of this machine can read a password in an argument: put it into NEO4J_PASSWORD or --source-password-file")
	}
	a := Address{User: u.User.Username(), Database: strings.Trim(u.Path, "/")}
	a.URL = (&url.URL{Scheme: u.Scheme, Host: u.Host, RawQuery: u.RawQuery}).String()
	return a, nil
}

// A query is repeated for patience after it has first failed.
const (
	patience = 30 * time.Second
	pause    = 200 * time.Millisecond
	// queryTimeout bounds a query. Only with a deadline does the driver notice a cancellation while it waits for the source.
	queryTimeout = time.Hour
	// fetchRows is the number of rows that the driver asks for at once.
	fetchRows = 2048
)

// Source is the database that is copied.
type Source struct {
	driver  neo4j.Driver
	session neo4j.Session
	// run runs a query once. It uses no transaction function, since Memgraph lists its schema only outside of transactions.
	run func(ctx context.Context, text string, parameters map[string]any, row func(*neo4j.Record) error) error
}

// Connect opens a source. Without a password it does not authenticate. roots may be nil.
//
// time.Local must be UTC: the driver puts local dates and times into that zone, which moves those in a gap of its summer time.
func Connect(ctx context.Context, a Address, password string, roots *x509.CertPool) (*Source, error) {
	if time.Local != time.UTC {
		return nil, errors.New("a database can only be copied by a process whose local time is UTC")
	}
	auth := neo4j.NoAuth()
	if password != "" {
		auth = neo4j.BasicAuth(a.User, password, "")
	}
	driver, err := neo4j.NewDriver(a.URL, auth, func(c *config.Config) {
		c.TelemetryDisabled = true
		c.TlsConfig = &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}
	})
	if err != nil {
		return nil, err
	}
	s := &Source{driver: driver}
	s.session = driver.NewSession(ctx, neo4j.SessionConfig{DatabaseName: a.Database, AccessMode: neo4j.AccessModeRead, FetchSize: fetchRows})
	s.run = s.runInSession
	first, cancel := context.WithTimeout(ctx, patience) // a port of another protocol may never answer
	defer cancel()
	if err := s.run(first, "RETURN 1", nil, func(*neo4j.Record) error { return nil }); err != nil {
		s.Close(ctx)
		return nil, fmt.Errorf("connect to %s: %w%s", a.URL, err, connectHint(a, err))
	}
	return s, nil
}

// IsDenied reports whether the source has refused the user or the password.
func IsDenied(err error) bool { return strings.Contains(codeOf(err), ".Security.") }

func connectHint(a Address, err error) string {
	switch {
	case IsDenied(err):
		return " (the user is that of the URL or NEO4J_USERNAME, the password that of NEO4J_PASSWORD or --source-password-file)"
	case strings.HasPrefix(a.URL, "neo4j://"):
		return " (Aura needs neo4j+s://; Memgraph, and a server behind a forwarded port, need bolt://)"
	}
	return ""
}

// Close ends the connection. Nothing was written, so its errors do not matter.
func (s *Source) Close(ctx context.Context) {
	_ = s.session.Close(ctx)
	_ = s.driver.Close(ctx)
}

func (s *Source) runInSession(ctx context.Context, text string, parameters map[string]any, row func(*neo4j.Record) error) error {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	result, err := s.session.Run(ctx, text, parameters)
	if err != nil {
		return err
	}
	for result.Next(ctx) {
		if err := row(result.Record()); err != nil {
			_, _ = result.Consume(ctx) // discards the rest
			return err
		}
	}
	return result.Err()
}

// codeOf returns the status code of an error that the source has sent; "" for any other.
func codeOf(err error) string {
	if sent, ok := errors.AsType[*neo4j.Neo4jError](err); ok {
		return sent.Code
	}
	return ""
}

// tooLarge reports whether the source may answer a query for fewer entities. Memgraph has one code for all transient errors.
func tooLarge(err error) bool {
	return slices.ContainsFunc([]string{"OutOfMemory", "TimedOut", "QueryLimitExceeded", "Memgraph.TransientError"}, func(part string) bool {
		return strings.Contains(codeOf(err), part)
	})
}

// retry repeats an attempt while the source is unreachable or busy.
func retry(ctx context.Context, attempt func() error) error {
	err := attempt()
	for until := time.Now().Add(patience); neo4j.IsRetryable(err) && !tooLarge(err) && time.Now().Before(until); err = attempt() {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return err
}

// row is a row of a listing. A column that it lacks, or that has another type, reads as empty: releases differ in both.
type row map[string]any

func (r row) text(column string) string {
	text, _ := r[column].(string)
	return text
}

// texts reads a list of strings, or a single one.
func (r row) texts(column string) []string {
	if one, ok := r[column].(string); ok {
		return []string{one}
	}
	return textsOf(r[column])
}

func textsOf(list any) []string {
	items, _ := list.([]any)
	texts := make([]string, len(items))
	for i, item := range items {
		texts[i], _ = item.(string)
	}
	return texts
}

// maxListed bounds the rows of a listing.
const maxListed = 100_000

// list returns all rows of a query with a small result.
func (s *Source) list(ctx context.Context, text string) (rows []row, err error) {
	err = retry(ctx, func() error {
		rows = nil
		return s.run(ctx, text, nil, func(r *neo4j.Record) error {
			rows = append(rows, r.AsMap())
			if len(rows) > maxListed {
				return fmt.Errorf("more than %d rows", maxListed)
			}
			return nil
		})
	})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", text, err)
	}
	return rows, nil
}

// one returns the column "found" of a query with one row.
func one[T any](ctx context.Context, s *Source, text string) (found T, err error) {
	rows, err := s.list(ctx, text)
	if err != nil {
		return found, err
	}
	if len(rows) == 1 {
		if found, ok := rows[0]["found"].(T); ok {
			return found, nil
		}
	}
	return found, fmt.Errorf("%s: unexpected response", text)
}

// Counts are the numbers of a database's entities.
type Counts struct {
	Nodes         int64 `json:"nodes"`
	Relationships int64 `json:"relationships"`
}

// String implements fmt.Stringer.
func (c Counts) String() string {
	return fmt.Sprintf("%d nodes and %d relationships", c.Nodes, c.Relationships)
}

const (
	countNodes         = "MATCH (n) RETURN count(n) AS found"
	countRelationships = "MATCH ()-[r]->() RETURN count(r) AS found"
)

// Count counts the source's entities.
func (s *Source) Count(ctx context.Context) (c Counts, err error) {
	if c.Nodes, err = one[int64](ctx, s, countNodes); err == nil {
		c.Relationships, err = one[int64](ctx, s, countRelationships)
	}
	return c, err
}

// identify tells which system the source is, and the id of its database if it gives one. The server's name in the handshake
// does not help: Memgraph's is a setting, which is often made to say Neo4j.
func (s *Source) identify(ctx context.Context) (memgraph bool, id string, err error) {
	if _, err := s.list(ctx, "SHOW VERSION"); err == nil || strings.HasPrefix(codeOf(err), "Memgraph.") {
		return true, "", nil
	} else if codeOf(err) == "" {
		return false, "", err
	}
	id, err = one[string](ctx, s, "CALL db.info() YIELD id RETURN id AS found")
	if codeOf(err) != "" { // the user may not call it
		return false, "", nil
	}
	return false, id, err
}
