package storage

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestStores_BehaveAlike(t *testing.T) {
	_, inBucket := newFakeS3(t)
	for _, store := range []Store{inBucket, directory(t.TempDir() + "/new")} {
		ctx := t.Context()
		want := func(dir, after string, entries ...Entry) {
			t.Helper()
			got, err := store.List(ctx, dir, after)
			for i := range got {
				if got[i].IsDir {
					got[i].Size = 0
				}
			}
			if err != nil || !slices.Equal(got, entries) {
				t.Fatalf("%s after %q: got %v, %v; want %v", store.Path(dir), after, got, err, entries)
			}
		}
		want("", "")
		for _, name := range []string{"z", "d/2", "d/1", "z"} {
			must(t, WriteFile(ctx, store, name, []byte(name)))
		}
		if err := store.Put(ctx, "z", func(out io.Writer) error { fmt.Fprint(out, "half"); return io.ErrClosedPipe }); !errors.Is(err, io.ErrClosedPipe) {
			t.Errorf("a failed write: got %v", err)
		}
		want("", "", Entry{Name: "d", IsDir: true}, Entry{Name: "z", Size: 1})
		want("d", "1", Entry{Name: "2", Size: 3})
		if content, err := ReadFile(ctx, store, "d/1", 3); string(content) != "d/1" || err != nil {
			t.Errorf("read %q, %v", content, err)
		}
		must(t, errors.Join(store.Delete(ctx, "z"), store.Delete(ctx, "z")))
		if _, err := store.Open(ctx, "z"); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("a deleted file: got %v", err)
		}
	}
}

func TestBucket_ListsAllPagesOrFails(t *testing.T) {
	f, store := newFakeS3(t)
	f.locked(func() {
		for i := range 2500 {
			f.objects[fmt.Sprintf("a prefix/%04d", i)] = []byte{1}
		}
		f.objects["a prefix2/other"] = []byte{1}
	})
	if list, err := store.List(t.Context(), "", ""); len(list) != 2500 || err != nil {
		t.Errorf("got %d entries, %v", len(list), err)
	}
	ended, end := context.WithCancel(t.Context())
	end()
	if list, err := store.List(ended, "", ""); err == nil {
		t.Errorf("an interrupted listing has %d entries and no error", len(list))
	}
}

func TestBucket_TransfersOutlastFaults(t *testing.T) {
	f, store := newFakeS3(t)
	content := make([]byte, partBytes+1000)
	rand.Read(content)
	puts, gets := 0, 0
	f.locked(func() {
		f.intercept = func(w http.ResponseWriter, r *http.Request) bool {
			if r.Method == http.MethodPut {
				puts++ // the second part fails more often than the library tries, and the small file once
				return (puts >= 2 && puts <= 2+attempts || puts == 4+attempts) && refuse(w, http.StatusServiceUnavailable, "SlowDown")
			}
			if r.Method == http.MethodGet && gets == 0 {
				gets++
				http.ServeContent(&cutWriter{w, 5000}, r, "", time.Now(), bytes.NewReader(content))
				return true
			}
			return false
		}
	})
	must(t, store.Put(t.Context(), "large", func(out io.Writer) error {
		_, err := out.Write(content)
		if held := cap(out.(*upload).buffer); held > partBytes {
			t.Errorf("the upload holds %d bytes", held)
		}
		return err
	}))
	must(t, WriteFile(t.Context(), store, "small", []byte("small")))
	if got, err := ReadFile(t.Context(), store, "large", 1<<30); !bytes.Equal(got, content) || err != nil {
		t.Errorf("read %d of %d bytes, %v", len(got), len(content), err)
	}
	f.locked(func() {
		if got := string(f.objects["a prefix/small"]); got != "small" || puts != 5+attempts {
			t.Errorf("after %d requests the small file is %q", puts, got)
		}
	})
}

// cutWriter breaks a response off.
type cutWriter struct {
	http.ResponseWriter
	left int
}

func (w *cutWriter) WriteHeader(status int) {
	w.Header().Set("ETag", fmt.Sprintf(`"%s"`, w.Header().Get("Content-Length")))
	w.ResponseWriter.WriteHeader(status)
}

func (w *cutWriter) Write(p []byte) (int, error) {
	n, _ := w.ResponseWriter.Write(p[:min(len(p), w.left)])
	return n, io.ErrShortWrite
}

func TestStores_RemoveUnfinishedFiles(t *testing.T) {
	f, store := newFakeS3(t)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	err := store.Put(ctx, "interrupted", func(out io.Writer) error {
		_, err := out.Write(make([]byte, partBytes+1))
		interrupt()
		return err
	})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the interruption", err)
	}
	f.locked(func() {
		f.uploads["a prefix/ours"], f.uploads["a prefix/theirs"], f.uploads["a prefix/d/ours"] = nil, nil, nil
	})
	ours := func(name string, _ time.Time) bool { return strings.HasSuffix(name, "ours") }
	must(t, store.Sweep(t.Context(), "", ours))
	f.locked(func() {
		if _, left := f.uploads["a prefix/ours"]; left || len(f.uploads) != 2 || len(f.objects) != 0 {
			t.Errorf("left: %d uploads and %d objects", len(f.uploads), len(f.objects))
		}
	})

	dir := directory(t.TempDir())
	for _, name := range []string{".unfinished-1-ours.part", ".unfinished-2-theirs.part", ".unfinished-3", "ours"} {
		must(t, os.WriteFile(dir.Path(name), nil, 0o600))
	}
	must(t, dir.Sweep(t.Context(), "", ours))
	if left, _ := dir.List(t.Context(), "", ""); len(left) != 3 || left[0].Name != ".unfinished-2-theirs.part" {
		t.Errorf("left: %v", left)
	}
}

func TestBucket_ErrorsSayWhatToCheck(t *testing.T) {
	f, store := newFakeS3(t)
	want := func(store Store, text string) {
		t.Helper()
		_, err := store.Open(t.Context(), "x")
		if err == nil || !strings.Contains(err.Error(), text) || strings.Contains(err.Error(), "the-secret") || errors.Is(err, fs.ErrNotExist) {
			t.Errorf("got %v, want %q", err, text)
		}
	}
	wrong, err := Open("s3://wrong", Options{})
	must(t, err)
	want(wrong, "the bucket wrong does not exist")
	f.locked(func() {
		f.intercept = func(w http.ResponseWriter, _ *http.Request) bool {
			return refuse(w, http.StatusForbidden, "SignatureDoesNotMatch")
		}
	})
	want(store, "check the credentials")
	f.locked(func() { f.intercept = func(http.ResponseWriter, *http.Request) bool { panic(http.ErrAbortHandler) } })
	want(store, "cannot reach the storage at "+f.URL)
}

func TestCheck_RefusesBadLocationsWithoutRepeatingThem(t *testing.T) {
	for _, good := range []string{"", "backups/", "./s3://x", "s3://bucket", "S3://bucket/", "s3://bucket/a b/c%20d/"} {
		must(t, Check(good))
	}
	for _, bad := range []string{"gs://the-secret", "s3:/bucket", "s3://", "s3:///x", "s3://key:the-secret@bucket/x", "s3://key:the-secret/1@bucket",
		"s3://bucket/x?key=the-secret", "s3://bucket//x", "s3://bucket/../x", "s3://a b"} {
		if err := Check(bad); err == nil || strings.Contains(err.Error(), "the-secret") {
			t.Errorf("%s: got %v", bad, err)
		}
	}
	for _, bad := range []string{"localhost:9000", "ftp://host", "https://key:the-secret@host", "https://host/path?key=the-secret", "http://"} {
		if err := CheckEndpoint(bad); err == nil || strings.Contains(err.Error(), "the-secret") {
			t.Errorf("%s: got %v", bad, err)
		}
	}
}
