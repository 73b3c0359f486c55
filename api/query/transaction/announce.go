package transaction

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/tenancy"
)

// The response to a first step ends with the id of its transaction. So that a follower can stop a read before that, the leader also
// announces the id and the bookmark in front of the names of the columns, after a mark.
const announcementMark = "\x00begun"

// announcingSink is the leader's side.
type announcingSink struct {
	statement.Sink
	id       string
	bookmark func() string

	announced, failed bool
}

// Columns implements Sink.
func (s *announcingSink) Columns(names []string) error {
	err := s.Sink.Columns(append([]string{announcementMark, s.id, s.bookmark()}, names...))
	s.announced = err == nil
	return err
}

// Row implements Sink.
func (s *announcingSink) Row(encoded []byte) error {
	err := s.Sink.Row(encoded)
	s.failed = err != nil
	return err
}

// stopped reports whether the follower has ended the response after the announcement. The transaction then stays open. s may be nil.
func (s *announcingSink) stopped(ctx context.Context) bool {
	return s != nil && s.announced && (s.failed || ctx.Err() != nil)
}

// drainingSink is the follower's side. Without an announcement it discards the rows that the client no longer needs.
type drainingSink struct {
	statement.Sink
	stoppable bool

	id, bookmark string
	enough       *statement.EnoughError
}

// Columns implements Sink.
func (s *drainingSink) Columns(names []string) error {
	if s.stoppable && len(names) >= 3 && names[0] == announcementMark {
		s.id = names[1]
		s.bookmark = names[2]
		names = names[3:]
	}
	return s.Sink.Columns(names)
}

// Row implements Sink.
func (s *drainingSink) Row(encoded []byte) error {
	if s.enough != nil {
		return nil
	}
	if err := s.Sink.Row(encoded); !errors.As(err, &s.enough) || s.id != "" {
		return err
	}
	return nil
}

// announcedRollbackTimeout bounds rollBackAnnounced, for which a client waits. The transaction ends with its claim otherwise.
const announcedRollbackTimeout = time.Second

// rollBackAnnounced ends a transaction whose first step was interrupted.
func (c *client) rollBackAnnounced(ctx context.Context, node string, p tenancy.Principal, id string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), announcedRollbackTimeout)
	defer cancel()
	_, _ = c.send(ctx, node, TxHop{Step: StepRollback, ID: id}, p, noRows{}, nil)
}
