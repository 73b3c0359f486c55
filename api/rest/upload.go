package rest

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"path"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/transfer/export"
	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/api/txn/running"
)

const (
	// maxUploadBytes bounds a body that is streamed, and maxFiles the files of a form.
	maxUploadBytes = 64 << 30
	maxFiles       = 256
	// minUploadRate is the least number of bytes per second, on average, that an upload must bring while it is waited for.
	minUploadRate = 1 << 10
	// holdBytes is how much of a body is read at once.
	holdBytes = 256 << 10
	// Estimates of the memory for reading a file: a multiple of what is held, and its columns, which take at most columnsBytes.
	heldFactor, columnsFactor, columnsBytes = 4, 512, 8 << 20
)

// upload reads a body for as long as it keeps coming.
type upload struct {
	call   *call
	waited time.Duration
}

// Read implements io.Reader.
func (u *upload) Read(p []byte) (int, error) {
	c, began := u.call, time.Now()
	c.load.Yield()
	control := http.NewResponseController(c.response)
	_ = control.SetReadDeadline(began.Add(readTimeout + min(0, time.Duration(c.uploaded/minUploadRate)*time.Second-u.waited))) // as in bound
	var n int
	err := c.receive(func() (err error) {
		n, err = c.request.Body.Read(p)
		return err
	})
	_ = control.SetReadDeadline(time.Time{})
	u.waited += time.Since(began)
	c.uploaded += uint64(n)
	switch {
	case c.uploaded > maxUploadBytes:
		return 0, apierror.New(apierror.PayloadTooLarge, "A body has at most %d GiB", maxUploadBytes>>30)
	case err == nil && c.request.ContentLength < 0:
		return n, cmp.Or(c.load.ArrivedInChunks(n), c.load.Arrived(n))
	case err == nil:
		return n, c.load.Arrived(n)
	case errors.Is(err, running.ErrMemory):
		return 0, err
	case err != io.EOF:
		return n, apierror.New(apierror.BadRequest, "The body was truncated after %d bytes", c.uploaded)
	}
	return n, err
}

// hold reads a body into memory until it ends, or has more than limit bytes.
func (c *call) hold(in io.Reader, limit int64) ([]byte, error) {
	var held []byte
	for int64(len(held)) <= limit {
		var err error
		if len(held) == cap(held) {
			if held, err = c.load.Enlarge(held, max(bytes.MinRead, len(held))); err != nil {
				return nil, err
			}
		}
		n, err := in.Read(held[len(held):min(cap(held), len(held)+holdBytes)])
		if err != nil && err != io.EOF {
			return nil, err
		}
		held = held[:len(held)+n]
		if refused := c.load.Grow(heldFactor * int64(n)); refused != nil || err != nil {
			return held, refused
		}
	}
	return held, nil
}

// files returns the files in a body, and adds what its Content-Type says to the options. Up to limit the body is held, so that
// it can be checked before anything is written; a larger one is a stream.
func (c *call) files(limit int64, options source.Given) ([]source.File, error) {
	if encoding := c.request.Header.Get(echo.HeaderContentEncoding); encoding != "" && !strings.EqualFold(encoding, "identity") {
		return nil, body.ErrEncoding
	}
	rest := &upload{call: c}
	head, err := c.hold(rest, limit)
	if err != nil {
		return nil, err
	}
	whole := int64(len(head)) <= limit
	media, parameters, _ := mime.ParseMediaType(c.request.Header.Get(echo.HeaderContentType)) // without one the body tells
	if media == echo.MIMEMultipartForm {
		if !whole {
			return nil, apierror.New(apierror.PayloadTooLarge, "A form has at most %d bytes: send one file as the body, or use nexus import", limit)
		}
		return c.formFiles(multipart.NewReader(paced{bytes.NewReader(head), c.load}, parameters["boundary"]))
	}
	for _, format := range export.Formats {
		if format.MediaType == media && options["format"] == nil {
			options["format"] = []string{format.Name}
		}
	}
	if charset := parameters["charset"]; charset != "" && options["encoding"] == nil {
		options["encoding"] = []string{charset}
	}
	file, err := c.heldFile("", head)
	if !whole {
		file.Head, file.Open = c.opener(head, ending{source.ErrHeadEnd}), c.opener(head, rest)
	}
	return []source.File{file}, err
}

func (c *call) formFiles(form *multipart.Reader) (files []source.File, err error) {
	for len(files) <= maxFiles {
		part, err := form.NextPart()
		if err == io.EOF {
			return files, nil
		}
		var content []byte
		if err == nil {
			content, err = io.ReadAll(part)
		}
		if err != nil || part.FileName() == "" {
			return nil, apierror.New(apierror.BadRequest, "Part %d of the form is not a file with a name; options are query parameters", len(files)+1)
		}
		// FileName drops the directory, which may tell a table from another. It has parsed the header without an error.
		_, parameters, _ := mime.ParseMediaType(part.Header.Get("Content-Disposition"))
		file, err := c.heldFile(path.Clean(parameters["filename"]), content)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return nil, apierror.New(apierror.PayloadTooLarge, "A form has at most %d files", maxFiles)
}

func (c *call) heldFile(name string, content []byte) (source.File, error) {
	return source.File{Name: name, Open: c.opener(content, ending{io.EOF})}, c.load.Grow(int64(min(columnsFactor*len(content), columnsBytes)))
}

func (c *call) opener(head []byte, rest io.Reader) func() (io.ReadCloser, error) {
	return func() (io.ReadCloser, error) {
		return io.NopCloser(paced{io.MultiReader(bytes.NewReader(head), rest), c.load}), nil
	}
}

// ending is a reader that has only an error.
type ending struct{ err error }

// Read implements io.Reader.
func (e ending) Read([]byte) (int, error) { return 0, e.err }

// paced takes a turn for working on what was read.
type paced struct {
	in   io.Reader
	load *running.Load
}

// Read implements io.Reader.
func (p paced) Read(into []byte) (int, error) {
	n, err := p.in.Read(into)
	if err == nil {
		err = p.load.Pace()
	}
	return n, err
}
