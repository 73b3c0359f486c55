package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/textproto"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/codec/input"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// The code in localfiles*.go reads the files of LOAD CSV on the user's machine, to send them with their statement.
//
//	CollectLocalFiles   finds the URLs of a statement, and opens or downloads them
//	LocalFileScope      says which local files a statement may read
//	LocalFiles          becomes the body of the request, as often as that is sent
//
// Invariants: a script reads only in its own directory and in those that the user names, and cannot put a local file into a URL.
// What is read follows from the statement, its parameters and its other files, computed on this machine. No answer
// of a node ever names a file or a URL.

// maxMemoryBytes bounds an expression that is computed on this machine.
const maxMemoryBytes = 256 << 20

// LocalFiles are the open files of a statement.
type LocalFiles struct {
	scope LocalFileScope
	list  []file
}

type file struct {
	url   string
	local bool
	open  *os.File
	size  int64
}

func (f file) content() *io.SectionReader { return io.NewSectionReader(f.open, 0, f.size) }

// CollectLocalFiles opens the files of a statement. A URL that needs the graph, or a parameter that is not given here, is left to the
// node, and so are the mistakes of the statement. The caller must close the files.
func CollectLocalFiles(ctx context.Context, text string, parameters map[string]json.RawMessage, scope LocalFileScope) (*LocalFiles, error) {
	files := &LocalFiles{scope: scope}
	if scope.OnNode || !ContainsWord(text, "csv") {
		return files, nil
	}
	query, err := cypher.Prepare(text)
	if err != nil {
		return files, nil
	}
	options := LocalFileOptions(query, parameters)
	options.Files = (*indexFiles)(files)
	urls, err := query.FileURLs(ctx, options)
	if len(urls) > cypher.MaxFiles {
		err = fmt.Errorf("a statement loads at most %d files", cypher.MaxFiles)
	}
	for i := 0; i < len(urls) && err == nil; i++ {
		_, err = files.add(ctx, urls[i].URL, urls[i].Indirect)
	}
	if err != nil {
		files.Close()
		return nil, err
	}
	return files, nil
}

// ContainsWord reports whether a text contains a word of ASCII letters, in any case.
func ContainsWord(text, lower string) bool {
	for i := 0; i+len(lower) <= len(text); i++ {
		n := 0
		for n < len(lower) && text[i+n]|0x20 == lower[n] {
			n++
		}
		if n == len(lower) {
			return true
		}
	}
	return false
}

// LocalFileOptions returns the options with which a query runs on this machine.
func LocalFileOptions(query *cypher.Query, parameters map[string]json.RawMessage) cypher.Options {
	var given value.MapBuilder
	for _, name := range query.Parameters() {
		if v, err := value.FromJSON(parameters[name]); err == nil {
			given.Set(name, v)
		}
	}
	return cypher.Options{Parameters: given.Map(), Now: time.Now(), Limits: cypher.Limits{MaxMemoryBytes: maxMemoryBytes}}
}

// add opens a file unless it is open. A URL from the rows of another file was not typed by the user.
func (f *LocalFiles) add(ctx context.Context, address string, indirect bool) (file, error) {
	if i := slices.IndexFunc(f.list, func(known file) bool { return known.url == address }); i >= 0 {
		return f.list[i], nil
	}
	u, err := url.Parse(address)
	if err != nil || u.Scheme == "" {
		address, _, _ = strings.Cut(address[strings.LastIndex(address, "@")+1:], "?") // without credentials
		return file{}, fmt.Errorf("LOAD CSV cannot load %.200q: it is not a URL. Write file:///NAME or https://HOST/PATH, with %%25 for a percent sign", address)
	}
	made := file{url: address, local: u.Scheme == "file"}
	scope := f.scope
	scope.Typed = scope.Typed && !indirect
	switch {
	case len(f.list) == cypher.MaxFiles:
		err = fmt.Errorf("a statement loads at most %d files", cypher.MaxFiles)
	case u.Scheme == "file":
		made.open, err = scope.open(u)
	case indirect && !f.scope.Typed && slices.ContainsFunc(f.list, func(read file) bool { return read.local }):
		// The URL is left out of the error, since it may hold a secret.
		return file{}, errors.New("LOAD CSV in a script cannot fetch a URL that may depend on a local file, since that would send the file's content away: " +
			"download what it needs, or give the statement to nexus query as its argument")
	case u.Scheme == "http" || u.Scheme == "https":
		made.open, err = download(ctx, u)
	default:
		err = fmt.Errorf("the scheme %.20s is not supported: use file, https or http", u.Scheme)
	}
	if err == nil {
		made.size, err = regularSize(made.open)
	}
	if err != nil {
		u.User, u.RawQuery = nil, ""
		return file{}, fmt.Errorf("LOAD CSV cannot load %.200q: %w", u, err)
	}
	f.list = append(f.list, made)
	return made, nil
}

// regularSize returns the size of a file, and closes one that is not regular.
func regularSize(open *os.File) (int64, error) {
	info, err := open.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return 0, errors.Join(errors.New("it is not a regular file"), err, open.Close())
	}
	return info.Size(), nil
}

// indexFiles opens the files whose rows have the URLs of others.
type indexFiles LocalFiles

// Open implements cypher.Files. It cannot tell where the URL comes from, so all but the first count as indirect.
func (f *indexFiles) Open(ctx context.Context, address string, _ bool) (io.Reader, error) {
	found, err := (*LocalFiles)(f).add(ctx, address, len(f.list) > 0)
	if err != nil {
		return nil, err
	}
	content, _, err := input.Unpack(found.content())
	if err != nil {
		return nil, fmt.Errorf("LOAD CSV cannot unpack a file: %w", err)
	}
	return input.NewReader(io.LimitReader(content, maxDownloadBytes)), nil
}

// Len returns the number of files.
func (f *LocalFiles) Len() int { return len(f.list) }

// Close closes the files, which were only read.
func (f *LocalFiles) Close() {
	for _, one := range f.list {
		one.open.Close()
	}
}

// Body returns the body of a request for a query: the request itself, or a form with it and the files.
func (f *LocalFiles) Body(request any) (any, error) {
	if len(f.list) == 0 {
		return request, nil
	}
	var text bytes.Buffer
	form := multipart.NewWriter(&text)
	part, err := form.CreateFormField("request")
	if err == nil {
		err = json.NewEncoder(part).Encode(request)
	}
	var starts []int // of the files in text
	for i := 0; i < len(f.list) && err == nil; i++ {
		_, err = form.CreatePart(textproto.MIMEHeader{"Content-Disposition": {mime.FormatMediaType("form-data", map[string]string{"name": f.list[i].url})}})
		starts = append(starts, text.Len())
	}
	if err := errors.Join(err, form.Close()); err != nil {
		return nil, fmt.Errorf("encode the request: %w", err)
	}
	return Stream{MediaType: form.FormDataContentType(), Open: func() io.Reader {
		pieces, from := []io.Reader{}, 0
		for i, start := range starts {
			pieces = append(pieces, bytes.NewReader(text.Bytes()[from:start]), f.list[i].content())
			from = start
		}
		return io.MultiReader(append(pieces, bytes.NewReader(text.Bytes()[from:]))...)
	}}, nil
}
