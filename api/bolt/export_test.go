package bolt

import (
	"context"
	"time"

	"github.com/hivellm/nexus/api/query/transaction"
)

// The tests that start a node are in package bolt_test, because the node imports this package.

const MaxMetadataBytes = maxMetadataBytes

var SpokenVersions = len(spoken)

func Requests() map[byte]request { return requests }

func (r request) Name() string { return r.name }
func (r request) Fields() int  { return r.fields }

// CommitAfterTimeout sends COMMIT in a session whose transaction has run out of time.
func CommitAfterTimeout(ctx context.Context, held *transaction.HeldTx) error {
	s := &session{context: ctx, grace: ctx, patience: ctx, out: &outbox{}, in: newInbox(nil, nil, nil, 0), tx: &explicitTx{held: held, ends: time.Now().Add(-time.Second)}}
	s.looking.Store(true) // there is no connection to watch
	defer s.endTx()
	return s.commit(nil)
}
