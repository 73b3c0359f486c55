package loadcsv

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query/forward"
	"github.com/hivellm/nexus/raft/peer"
)

// methodFile is the peer method that fetches a file from the origin of a statement.
const methodFile = "api.file"

// fileRequest is the request of methodFile.
type fileRequest struct{ Token, URL string }

// pull copies a file from the origin to w.
func (f *Files) pull(ctx context.Context, url string, w io.Writer) error {
	request, err := peer.Marshal(&fileRequest{f.origin.Token, url})
	if err != nil {
		return fmt.Errorf("encode a request for a file: %w", err)
	}
	sink := &chunkSink{out: w}
	_, err = forward.Do(ctx, f.store.node, f.origin.Node, methodFile, request, sink, nil)
	switch {
	case err == nil || sink.err != nil:
		return sink.err
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case errors.As(err, new(*forward.Failure)):
		return forward.RemoteError(err)
	}
	return apierror.New(apierror.NotReady, "The statement's files could not be fetched from the node that received them").Because(err)
}

// chunkSink writes the rows of a response, which are the chunks of a file, to out.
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

// chunkWriter sends each write as one row of a response.
type chunkWriter struct{ sink forward.Sink }

// Write implements io.Writer.
func (w chunkWriter) Write(chunk []byte) (int, error) { return len(chunk), w.sink.Row(chunk) }

// serveFile handles methodFile. It stages the file if necessary, under this node's settings and the permissions of the
// statement's key.
func (s *Store) serveFile(ctx context.Context, _ string, stream *peer.ServerStream) error {
	return forward.Serve(stream, func(encoded []byte, sink forward.Sink) (end, failure []byte, err error) {
		var request fileRequest
		if err := peer.Unmarshal(encoded, &request); err != nil {
			return nil, nil, peer.Refuse(peer.CodeRefused, "malformed request for a file: %v", err)
		}
		files, found := s.offered.Load(request.Token)
		if !found {
			return nil, nil, peer.Refuse(peer.CodeRefused, "the statement has ended")
		}
		file := files.(*Files).stage(ctx, request.URL)
		if file.err != nil {
			failure, err = peer.Marshal(s.explainer.Explain(file.err))
			return nil, failure, err
		}
		content := io.NewSectionReader(file.text, 0, file.text.Size())
		return nil, nil, stagedCopy(ctx, chunkWriter{sink}, content, func(err error) error { return err })
	})
}
