package shell

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
)

const (
	// idleMs is the longest that a node waits for a transaction's next statement.
	idleMs = 300_000
	// rollbackTimeout bounds a rollback, which also runs after Ctrl-C.
	rollbackTimeout = 5 * time.Second
)

type transaction struct {
	path       string // "" if it could not begin
	statements int
	spoiled    bool // a part of it is missing, so it must not be committed
}

var errNoTransaction = errors.New("there is no transaction; :begin starts one")

func (s *Session) spoil() {
	if s.tx != nil {
		s.tx.spoiled = true
	}
}

// path returns where statements go.
func (s *Session) path() (string, error) {
	switch {
	case s.tx == nil:
		return "/cypher", s.checkDatabase()
	case s.tx.spoiled:
		return "", errors.New("not run, because the transaction has failed; :rollback ends it")
	}
	return s.tx.path, nil
}

// begin opens a transaction even if it fails, so that what was meant for it does not run outside.
func (s *Session) begin(ctx context.Context, _ string) error {
	if s.tx != nil {
		return errors.New("a transaction is open already")
	}
	s.tx = &transaction{spoiled: true}
	if err := s.checkDatabase(); err != nil {
		return err
	}
	var begun types.Transaction
	if err := s.Cluster.Into(ctx, http.MethodPost, "/tx", types.BeginRequest{Database: s.Database, TimeoutMs: idleMs}, &begun); err != nil {
		return err
	}
	s.tx = &transaction{path: "/tx/" + begun.ID}
	return nil
}

func (s *Session) commit(ctx context.Context, _ string) error {
	tx := s.tx
	switch {
	case tx == nil:
		return errNoTransaction
	case tx.spoiled:
		return errors.Join(errors.New("the transaction has failed, and is rolled back"), s.rollback(ctx, ""))
	}
	s.tx = nil
	_, err := s.Cluster.Do(ctx, http.MethodPost, tx.path+"/commit", nil)
	if unknown(err) { // a commit is never applied twice
		if _, err = s.Cluster.Do(ctx, http.MethodPost, tx.path+"/commit", nil); unknown(err) {
			return fmt.Errorf("the transaction may or may not be committed: %w", err)
		}
	}
	if err == nil {
		s.outcome.Kept += tx.statements
	}
	return err
}

// unknown reports whether a commit's error leaves its outcome open.
func unknown(err error) bool {
	var problem *client.Problem
	return err != nil && (!errors.As(err, &problem) || problem.Code == apierror.UnknownOutcome || problem.Status == http.StatusServiceUnavailable)
}

func (s *Session) rollback(ctx context.Context, _ string) error {
	tx := s.tx
	if tx == nil {
		return errNoTransaction
	}
	s.tx = nil
	if tx.path == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), rollbackTimeout)
	defer cancel()
	_, err := s.Cluster.Do(ctx, http.MethodDelete, tx.path, nil)
	return err
}
