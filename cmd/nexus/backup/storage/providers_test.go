package storage

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"
)

func TestPut_ChecksTheObjectAfterALostResponse(t *testing.T) {
	f, store := newFakeS3(t)
	content := make([]byte, partBytes+1)
	for _, completed := range []bool{true, false} { // the second finds an older object of its size
		content[partBytes]++
		f.locked(func() {
			f.intercept = func(w http.ResponseWriter, r *http.Request) bool {
				key := r.URL.Query().Get("uploadId")
				if r.Method != http.MethodPost || key == "" {
					return false
				}
				if completed {
					f.objects[key] = bytes.Join(f.uploads[key], nil)
				}
				return refuse(w, http.StatusNotFound, "NoSuchUpload")
			}
		})
		if err := WriteFile(t.Context(), store, "large", content); (err == nil) != completed {
			t.Errorf("completed %v: got %v", completed, err)
		}
	}
}

func TestPut_PassesOnTheServersReason(t *testing.T) {
	f, store := newFakeS3(t)
	must(t, WriteFile(t.Context(), store, "x", []byte("old")))
	for code, status := range map[string]int{"AccessDenied": 403, "RetentionPolicyNotMet": 403, "ObjectLockedByBucketPolicy": 409} {
		f.locked(func() {
			f.intercept = func(w http.ResponseWriter, r *http.Request) bool {
				if r.Method != http.MethodPut {
					return false
				}
				w.WriteHeader(status)
				fmt.Fprintf(w, "<Error><Code>%s</Code><Message>the reason</Message></Error>", code)
				return true
			}
		})
		err := WriteFile(t.Context(), store, "x", []byte("new"))
		if err == nil || !strings.Contains(err.Error(), "the reason") || errors.Is(err, ErrRetained) != (code != "AccessDenied") {
			t.Errorf("%s: got %v", code, err)
		}
	}
}

func TestPut_AsksForEncryptionWhenAnObjectBegins(t *testing.T) {
	f, _ := newFakeS3(t)
	for setting, header := range map[string]string{"AES256": "AES256", "aws:kms=alias/a": "aws:kmsalias/a"} {
		f.locked(func() {
			f.intercept = func(w http.ResponseWriter, r *http.Request) bool {
				got := r.Header.Get("X-Amz-Server-Side-Encryption") + r.Header.Get("X-Amz-Server-Side-Encryption-Aws-Kms-Key-Id")
				return (got == header) == r.URL.Query().Has("uploadId") && refuse(w, http.StatusBadRequest, "InvalidArgument")
			}
		})
		store, err := Open("s3://bucket", Options{Encryption: setting})
		must(t, err)
		must(t, WriteFile(t.Context(), store, "small", []byte("x")))
		must(t, WriteFile(t.Context(), store, "large", make([]byte, partBytes+1)))
	}
}

// TestOpen_AppliesOptions sends no request.
func TestOpen_AppliesOptions(t *testing.T) {
	newFakeS3(t)
	for addressing, want := range map[string]string{"": "localhost/bucket/x", "path": "localhost/bucket/x", "virtual": "bucket.localhost/x"} {
		b, err := openBucket("s3://bucket", Options{Endpoint: "http://localhost", Addressing: addressing})
		must(t, err)
		if u, err := b.core.PresignedGetObject(t.Context(), b.name, "x", time.Minute, nil); err != nil || u.Host+u.Path != want {
			t.Errorf("%q: got %v, %v", addressing, u, err)
		}
	}
	for _, bad := range []Options{{Addressing: "dns"}, {Addressing: "virtual"}, {Encryption: "aws:kms="}, {Encryption: "AES256=k"}} {
		if _, err := Open("s3://bucket", bad); err == nil {
			t.Errorf("%+v was accepted", bad)
		}
	}
	r2, err := openBucket("s3://bucket", Options{Endpoint: "https://account.eu.r2.cloudflarestorage.com"})
	must(t, err)
	if first, last := r2.partSize(0), r2.partSize(maxParts-1); first != last {
		t.Errorf("R2 gets parts of %d and of %d bytes", first, last)
	}
}
