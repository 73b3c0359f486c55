package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"time"
)

const (
	maxRedirects = 10
	// maxDownloadBytes bounds a download, and what is read of a packed file here.
	maxDownloadBytes = 16 << 30
	// stallTimeout is how long a download may bring less than stallBytes.
	stallTimeout, stallBytes = 2 * time.Minute, 64 << 10
)

// download copies a URL into a file without a name. It uses the proxy of the environment, as other programs of the user do.
func download(ctx context.Context, u *url.URL) (*os.File, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stalled := time.AfterFunc(stallTimeout, func() { cancel(fmt.Errorf("the download has stalled for %v", stallTimeout)) })
	defer stalled.Stop()
	body, err := get(ctx, u)
	if err != nil {
		return nil, cmp.Or(context.Cause(ctx), err)
	}
	defer body.Close()
	file, err := os.CreateTemp("", "nexus-load-csv-")
	if err != nil {
		return nil, err
	}
	err = os.Remove(file.Name())
	for size := int64(0); err == nil; size += stallBytes {
		stalled.Reset(stallTimeout)
		_, err = io.CopyN(file, body, stallBytes)
		if size > maxDownloadBytes {
			err = fmt.Errorf("it has more than %d GiB", maxDownloadBytes>>30)
		}
	}
	if err != io.EOF {
		file.Close()
		return nil, cmp.Or(context.Cause(ctx), err)
	}
	return file, nil
}

func get(ctx context.Context, u *url.URL) (io.ReadCloser, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("User-Agent", "nexus-load-csv")
	jar, _ := cookiejar.New(nil) // never fails
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true}
	response, err := (&http.Client{Transport: transport, Jar: jar, CheckRedirect: checkRedirect}).Do(request)
	if failed, ok := errors.AsType[*url.Error](err); ok {
		return nil, failed.Err // without the URL, whose query may be a secret
	}
	if err != nil {
		return nil, err
	}
	err = fmt.Errorf("the host responded with status %d", response.StatusCode)
	if encoding := response.Header.Get("Content-Encoding"); response.StatusCode == http.StatusOK {
		if encoding == "" || encoding == "identity" { // the transport has undone gzip
			return response.Body, nil
		}
		err = fmt.Errorf("the content encoding %.20q is not supported", encoding)
	}
	response.Body.Close()
	return nil, err
}

func checkRedirect(next *http.Request, before []*http.Request) error {
	next.Header.Del("Referer") // it would pass a signed URL on
	switch {
	case len(before) > maxRedirects:
		return fmt.Errorf("it redirects more than %d times", maxRedirects)
	case before[len(before)-1].URL.Scheme == "https" && next.URL.Scheme != "https":
		return errors.New("it redirects from https to another scheme")
	}
	return nil
}
