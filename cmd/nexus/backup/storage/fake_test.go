package storage

import (
	"bytes"
	"crypto/md5"
	"encoding/base64"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// fakeS3 serves the bucket "bucket". "make offsite" runs the product against a real server.
type fakeS3 struct {
	*httptest.Server

	mu      sync.Mutex // guards all below
	objects map[string][]byte
	uploads map[string][][]byte // parts by key, which is also the id
	signers []string            // the Authorization header of each request
	// intercept answers a request in place of the server if it returns true.
	intercept func(http.ResponseWriter, *http.Request) bool
}

// isolate leaves the process with static credentials, and with no way to a metadata address or a real host.
func isolate(t *testing.T, endpoint string) {
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	none := filepath.Join(t.TempDir(), "none")
	for name, value := range map[string]string{
		"AWS_EC2_METADATA_DISABLED": "true", "AWS_EC2_METADATA_SERVICE_ENDPOINT": endpoint, "AWS_ENDPOINT_URL": endpoint, "AWS_REGION": "us-east-1",
		"AWS_CONFIG_FILE": none, "AWS_SHARED_CREDENTIALS_FILE": none, "AWS_ACCESS_KEY_ID": "static", "AWS_SECRET_ACCESS_KEY": "the-secret",
	} {
		t.Setenv(name, value)
	}
}

func newFakeS3(t *testing.T) (*fakeS3, Store) {
	f := &fakeS3{objects: map[string][]byte{}, uploads: map[string][][]byte{}}
	f.Server = httptest.NewServer(f)
	t.Cleanup(f.Close)
	isolate(t, f.URL)
	store, err := Open("s3://bucket/a prefix", Options{Endpoint: f.URL})
	must(t, err)
	return f, store
}

func (f *fakeS3) locked(use func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	use()
}

func refuse(w http.ResponseWriter, status int, code string) bool {
	w.WriteHeader(status)
	fmt.Fprintf(w, "<Error><Code>%s</Code></Error>", code)
	return true
}

func (f *fakeS3) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.signers = append(f.signers, r.Header.Get("Authorization"))
	if f.intercept != nil && f.intercept(w, r) {
		return
	}
	key, known := strings.CutPrefix(r.URL.Path, "/bucket/")
	query, sum := r.URL.Query(), md5.Sum(body)
	w.Header().Set("ETag", fmt.Sprintf(`"%d"`, len(f.objects[key])))
	switch multipart := query.Has("uploadId"); {
	case !known:
		refuse(w, http.StatusNotFound, "NoSuchBucket")
	case r.Method == http.MethodPut && r.Header.Get("Content-Md5") != base64.StdEncoding.EncodeToString(sum[:]):
		refuse(w, http.StatusBadRequest, "BadDigest")
	case query.Has("list-type"):
		f.list(w, query.Get("prefix"), max(query.Get("start-after"), query.Get("continuation-token")))
	case query.Has("uploads") && key == "":
		fmt.Fprint(w, "<ListMultipartUploadsResult>")
		for key := range f.uploads {
			fmt.Fprintf(w, "<Upload><Key>%s</Key><UploadId>%[1]s</UploadId></Upload>", key)
		}
		fmt.Fprint(w, "</ListMultipartUploadsResult>")
	case query.Has("uploads"):
		f.uploads[key] = nil
		fmt.Fprintf(w, "<InitiateMultipartUploadResult><UploadId>%s</UploadId></InitiateMultipartUploadResult>", key)
	case multipart && r.Method == http.MethodPut:
		f.uploads[key] = append(f.uploads[key], body)
	case multipart && r.Method == http.MethodPost:
		f.objects[key] = bytes.Join(f.uploads[key], nil)
		delete(f.uploads, key)
		fmt.Fprint(w, "<CompleteMultipartUploadResult><Bucket>bucket</Bucket></CompleteMultipartUploadResult>")
	case multipart:
		delete(f.uploads, key)
		w.WriteHeader(http.StatusNoContent)
	case r.Method == http.MethodPut:
		f.objects[key] = body
	case r.Method == http.MethodDelete:
		delete(f.objects, key)
		w.WriteHeader(http.StatusNoContent)
	case f.objects[key] == nil:
		refuse(w, http.StatusNotFound, "NoSuchKey")
	default:
		http.ServeContent(w, r, "", time.Now(), bytes.NewReader(f.objects[key]))
	}
}

func (f *fakeS3) list(w io.Writer, prefix, after string) {
	fmt.Fprint(w, "<ListBucketResult>")
	defer fmt.Fprint(w, "</ListBucketResult>")
	count, lastDir := 0, ""
	for _, key := range slices.Sorted(maps.Keys(f.objects)) {
		name, inside := strings.CutPrefix(key, prefix)
		switch dir, _, nested := strings.Cut(name, "/"); {
		case !inside || key <= after || nested && dir == lastDir:
			continue
		case nested:
			fmt.Fprintf(w, "<CommonPrefixes><Prefix>%s%s/</Prefix></CommonPrefixes>", prefix, dir)
			lastDir = dir
		default:
			fmt.Fprintf(w, "<Contents><Key>%s</Key><Size>%d</Size></Contents>", key, len(f.objects[key]))
		}
		if count++; count == 1000 {
			fmt.Fprintf(w, "<IsTruncated>true</IsTruncated><NextContinuationToken>%s</NextContinuationToken>", key)
			return
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
