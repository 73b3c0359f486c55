package rest

import (
	"bufio"
	"net/http"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
)

// mediaBinary is the media type of backups and of the records in them.
const mediaBinary = "application/octet-stream"

// backupBufferBytes makes one write to the connection of several chunks.
const backupBufferBytes = 64 << 10

// backup is GET /admin/backup and GET /admin/tenants/{id}/export.
func (s *Server) backup(c *call) error {
	out := bufio.NewWriterSize(binaryResponse{c}, backupBufferBytes)
	err := s.service.Backup(c.context, c.principal, c.parameter("id"), c.request.Header.Get(types.HeaderCell) != "", out)
	if err == nil {
		err = out.Flush()
	}
	if err != nil && c.response.Committed { // only a broken connection can still say so
		lifecycleOf(c.echo).Err = s.service.Explain(err)
		panic(http.ErrAbortHandler)
	}
	return err
}

// binaryResponse begins a response at its first byte, so that an earlier error can still be a problem.
type binaryResponse struct{ *call }

// Write implements io.Writer.
func (r binaryResponse) Write(data []byte) (int, error) {
	r.response.Header().Set("Content-Type", mediaBinary)
	_ = http.NewResponseController(r.response).SetWriteDeadline(time.Now().Add(writeTimeout)) // a recorder of a test has no deadlines
	n, err := r.response.Write(data)
	if err != nil {
		return n, apierror.New(apierror.BadRequest, "The client did not read the response")
	}
	return n, nil
}
