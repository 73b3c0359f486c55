package storage

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
)

var authorization = regexp.MustCompile(`Credential=static/([^,]*), ?SignedHeaders=([^,]*), ?Signature=(.*)`)

// signedWell checks a request by AWS's description of Signature Version 4.
func signedWell(r *http.Request) bool {
	parts := authorization.FindStringSubmatch(r.Header.Get("Authorization"))
	if parts == nil {
		return false
	}
	canonical := r.Method + "\n" + r.URL.EscapedPath() + "\n" + strings.ReplaceAll(r.URL.Query().Encode(), "+", "%20") + "\n"
	for name := range strings.SplitSeq(parts[2], ";") {
		value := r.Header.Get(name)
		if name == "host" {
			value = r.Host
		}
		canonical += name + ":" + value + "\n"
	}
	canonical += "\n" + parts[2] + "\n" + r.Header.Get("X-Amz-Content-Sha256")
	key := []byte("AWS4the-secret")
	for _, step := range append(strings.Split(parts[1], "/"), fmt.Sprintf("AWS4-HMAC-SHA256\n%s\n%s\n%x", r.Header.Get("X-Amz-Date"), parts[1], sha256.Sum256([]byte(canonical)))) {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(step))
		key = mac.Sum(nil)
	}
	return fmt.Sprintf("%x", key) == parts[3]
}

func TestBucket_WorksAtAnEndpointWithAPath(t *testing.T) {
	f, _ := newFakeS3(t)
	gateway := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !signedWell(r) {
			refuse(w, http.StatusForbidden, "SignatureDoesNotMatch")
			return
		}
		http.StripPrefix("/storage/v1/s3", f).ServeHTTP(w, r)
	}))
	defer gateway.Close()
	store, err := Open("s3://bucket/a prefix", Options{Endpoint: gateway.URL + "/storage/v1/s3/"})
	must(t, err)
	large := make([]byte, partBytes+1000)
	for name, content := range map[string][]byte{"small (1)+ä": []byte("small"), "large": large} {
		must(t, WriteFile(t.Context(), store, name, content))
		if got, err := ReadFile(t.Context(), store, name, 1<<30); !bytes.Equal(got, content) || err != nil {
			t.Errorf("%s: read %d of %d bytes, %v", name, len(got), len(content), err)
		}
	}
	must(t, store.Delete(t.Context(), "large"))
	if list, err := store.List(t.Context(), "", ""); len(list) != 1 || err != nil {
		t.Errorf("got %v, %v", list, err)
	}
}
