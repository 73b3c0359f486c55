package query

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/hivellm/nexus/api/forward"
	"github.com/hivellm/nexus/api/internal/staging"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/wire"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// methodFile asks the node that a client has sent a statement to for one of its files.
const methodFile = "api.file"

// FileOrigin says where the files of a forwarded statement are. The zero value stands for a statement without files.
type FileOrigin struct{ Node, Token string }

// fileRequest is the request of methodFile.
type fileRequest struct{ Token, URL string }

// offeredFiles holds the files of the statements that clients have sent to this node, by their tokens.
type offeredFiles struct{ byToken sync.Map }

func (o *offeredFiles) add(f *statementFiles) {
	f.origin = FileOrigin{Node: f.engine.node.Self().ID, Token: rand.Text()}
	o.byToken.Store(f.origin.Token, f)
}

func (o *offeredFiles) remove(token string) { o.byToken.Delete(token) }

// fileOrigin returns what another node needs to find the request's files.
func (r *Request) fileOrigin() FileOrigin {
	if r.files == nil {
		return FileOrigin{}
	}
	return r.files.origin
}

// remoteFiles returns the files of a forwarded statement, nil if it has none. The caller must close them.
func (e *Engine) remoteFiles(p tenancy.Principal, origin FileOrigin) *statementFiles {
	if origin.Token == "" {
		return nil
	}
	return e.newFiles(p, origin)
}

// pull copies the text of a file from the node that the client asked.
func (f *statementFiles) pull(ctx context.Context, url string, w io.Writer) error {
	request, err := wire.Marshal(&fileRequest{f.origin.Token, url})
	if err != nil {
		return fmt.Errorf("encode a request for a file: %w", err)
	}
	sink := &chunkSink{out: w}
	_, err = forward.Do(ctx, f.engine.node, f.origin.Node, methodFile, request, sink)
	switch {
	case err == nil || sink.err != nil:
		return sink.err
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case errors.As(err, new(*forward.Failure)):
		return remoteFailure(err)
	}
	return refusal.New(refusal.NotReady, "The node that has the files of the statement does not send them").Because(err)
}

// chunkSink writes the rows of an answer, which are the chunks of a file.
type chunkSink struct {
	out io.Writer
	err error
}

// Columns implements forward.Sink.
func (*chunkSink) Columns([]string) error { return nil }

// Row implements forward.Sink.
func (s *chunkSink) Row(chunk []byte) error {
	_, s.err = s.out.Write(chunk)
	return s.err
}

// chunkWriter sends what is written as rows.
type chunkWriter struct{ sink forward.Sink }

// Write implements io.Writer.
func (w chunkWriter) Write(chunk []byte) (int, error) { return len(chunk), w.sink.Row(chunk) }

// serveFile sends a file of a statement in progress, under the rules of this node and the permissions of the statement's key.
func (e *Engine) serveFile(ctx context.Context, _ string, stream *peer.ServerStream) error {
	return forward.Serve(stream, func(encoded []byte, sink forward.Sink) (end, failure []byte, err error) {
		var request fileRequest
		if err := wire.Unmarshal(encoded, &request); err != nil {
			return nil, nil, peer.Refuse(peer.CodeRefused, "malformed request for a file: %v", err)
		}
		files, found := e.offered.byToken.Load(request.Token)
		if !found {
			return nil, nil, peer.Refuse(peer.CodeRefused, "the statement has ended")
		}
		file := files.(*statementFiles).stage(ctx, request.URL)
		if file.err != nil {
			failure, err = wire.Marshal(e.Explain(file.err))
			return nil, failure, err
		}
		whole := io.NewSectionReader(file.text, 0, file.text.Size())
		return nil, nil, staging.Copy(ctx, chunkWriter{sink}, whole, func(err error) error { return err })
	})
}
