package importer

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"net/http"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/shell"
	"github.com/hivellm/nexus/graph/cypher/parse"
)

// ScriptImport is one run of scripts. Set the exported fields, then call Run once.
type ScriptImport struct {
	// Session runs the statements. Its Files is the scope in which the user has named the scripts.
	Session *shell.Session
	Journal *ScriptJournal
	Scripts ScriptFiles
	// Query runs a read on the import's database, and returns its only row as JSON.
	Query func(ctx context.Context, text string) ([]byte, error)
	// Repeat lets a statement run again that may have had an effect.
	Repeat bool
	// Skipped, if not nil, is told of a statement outside a transaction that has failed, and the import goes on.
	Skipped func(error)

	// Place is the file and line of the running statement.
	Place string
	// Wrote is true once the database may have changed, also by an earlier run whose data is still there.
	Wrote bool

	count int
	texts hash.Hash
}

var errChanged = errors.New("the script has changed before the place where its import stopped: undo the change, or use --restart")

// Run runs the scripts, and passes over the statements that an earlier run has done.
func (i *ScriptImport) Run(ctx context.Context, paths []string) error {
	i.Wrote, i.texts = i.Journal.Unfinished, sha256.New()
	if i.Journal.InDoubt != "" && !i.Repeat {
		return fmt.Errorf("an earlier import stopped in the statement at %s, which may be partly or fully applied. "+
			"--resume runs it again from its first row, which is safe for MERGE but repeats CREATE; --restart runs the script from its start", i.Journal.InDoubt)
	}
	if err := i.checkWritten(ctx); err != nil {
		i.Wrote = false
		return err
	}
	i.Journal.Written = nil // the next statement outdates it
	if i.Journal.Parameters != nil {
		i.Session.Parameters = i.Journal.Parameters.Clone()
	}
	named := i.Session.Files
	for _, path := range paths {
		i.Session.Files = named.Script(path)
		err := i.Scripts.each(path, func(s parse.ScriptStatement) error {
			i.Place = fmt.Sprintf("%s, line %d", path, s.Line)
			return i.next(ctx, s)
		})
		if err = errors.Join(err, i.Session.Leave(ctx)); err != nil {
			return errors.Join(err, i.stop(ctx))
		}
	}
	if i.count < i.Journal.Done {
		return errChanged
	}
	return i.Journal.Remove()
}

// stop leaves the journal for the next run, unless nothing was written.
func (i *ScriptImport) stop(ctx context.Context) error {
	if !i.Wrote {
		return i.Journal.Remove()
	}
	i.Journal.Written = i.measure(ctx)
	return i.Journal.save()
}

func (i *ScriptImport) next(ctx context.Context, s parse.ScriptStatement) error {
	i.count++
	fmt.Fprintf(i.texts, "%d:%s", len(s.Text), s.Text)
	sum := hex.EncodeToString(i.texts.Sum(nil))
	j := i.Journal
	switch {
	case i.count == j.Done && sum != j.Hash:
		return errChanged
	case i.count <= j.Done && (j.Parameters != nil || !isParam(s)): // a journal of 0.23.0 has no parameters
		return nil
	}
	skippable := i.Skipped != nil && !s.Command && !i.Session.InTransaction()
	if err := i.execute(ctx, s); err != nil {
		err = fmt.Errorf("%s: %w", i.Place, err)
		if !skippable || ctx.Err() != nil || !isOwnFault(err) {
			return err
		}
		i.Skipped(err)
	}
	if i.count > j.Done && !i.Session.InTransaction() {
		j.Done = i.count
		j.Hash = sum
		j.Parameters = new(i.Session.Parameters.Clone())
		if !s.Command || commandName(s) == ":commit" {
			j.InDoubt = ""
			return j.save() // the next statement that commits may be long in coming
		}
	}
	return nil
}

// execute runs a statement. Before one that commits, the journal says on disk that it may have.
func (i *ScriptImport) execute(ctx context.Context, s parse.ScriptStatement) error {
	if commits := commandName(s) == ":commit" || !s.Command && !i.Session.InTransaction(); !commits {
		return i.Session.Execute(ctx, s)
	}
	before := i.Journal.InDoubt
	i.Journal.InDoubt = i.Place
	if err := i.Journal.save(); err != nil {
		i.Journal.InDoubt = before
		return err
	}
	err := i.Session.Execute(ctx, s)
	if err != nil && ctx.Err() == nil && !mayHaveWritten(err) {
		i.Journal.InDoubt = before
		return err
	}
	i.Wrote = true
	return err
}

// mayHaveWritten reports whether a statement that has failed may have had an effect.
func mayHaveWritten(err error) bool {
	problem, answered := errors.AsType[*client.Problem](err)
	if !answered {
		return errors.As(err, new(*client.Interrupted)) || errors.As(err, new(*client.LostBatches))
	}
	var more types.Problem
	_ = json.Unmarshal(problem.Raw, &more) // an answer of a proxy has none
	return more.Batches > 0 || problem.Code == apierror.UnknownOutcome || problem.Code == apierror.AnswerLost ||
		problem.Status >= http.StatusInternalServerError && problem.Status != http.StatusServiceUnavailable
}

// isOwnFault reports whether an error lies with its statement, and not with the cluster, the key or a quota.
func isOwnFault(err error) bool {
	problem, answered := errors.AsType[*client.Problem](err)
	if !answered {
		return !errors.As(err, new(*client.Interrupted)) && !errors.As(err, new(*client.Unreachable)) && !errors.As(err, new(*ReplacedError))
	}
	return problem.Status == http.StatusBadRequest || problem.Code == apierror.ConstraintViolation || problem.Code == apierror.AlreadyExists
}
