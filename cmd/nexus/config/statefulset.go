package config

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// This file tells a node that runs in a pod of Kubernetes how many replicas its StatefulSet should have, and maps
// between the pods' addresses and their ordinals.
//
// It makes one kind of request, a GET of the StatefulSet's scale subresource, with the pod's service account. It never writes to
// the API server, and must not import other packages of the product.

// ServiceAccountDir is where a kubelet mounts the token, the namespace and the CA certificate of a pod's service account.
const ServiceAccountDir = "/var/run/secrets/kubernetes.io/serviceaccount"

const (
	requestTimeout   = 3 * time.Second
	maxResponseBytes = 64 << 10
)

// ErrNoKubernetesAPI means that the process was not given the address of an API server, or a service account.
var ErrNoKubernetesAPI = errors.New("no Kubernetes API server or service account is given")

// StatefulSet reads one StatefulSet. It is safe for concurrent use.
type StatefulSet struct {
	url, tokenFile string
	http           *http.Client
}

// NewStatefulSet returns a client for a StatefulSet of the pod's namespace. It makes no request. Errors: ErrNoKubernetesAPI, or those of the files.
func NewStatefulSet(name, accountDir string, getenv func(string) string) (*StatefulSet, error) {
	host := getenv("KUBERNETES_SERVICE_HOST")
	port := getenv("KUBERNETES_SERVICE_PORT")
	namespace, err := os.ReadFile(filepath.Join(accountDir, "namespace"))
	if host == "" || port == "" || errors.Is(err, fs.ErrNotExist) {
		return nil, ErrNoKubernetesAPI
	}
	authority, other := os.ReadFile(filepath.Join(accountDir, "ca.crt"))
	if err := errors.Join(err, other); err != nil {
		return nil, fmt.Errorf("read the service account: %w", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(authority) {
		return nil, errors.New("the service account's ca.crt contains no certificate")
	}
	return &StatefulSet{
		url: fmt.Sprintf("https://%s/apis/apps/v1/namespaces/%s/statefulsets/%s/scale",
			net.JoinHostPort(host, port), url.PathEscape(strings.TrimSpace(string(namespace))), url.PathEscape(name)),
		tokenFile: filepath.Join(accountDir, "token"),
		http: &http.Client{
			Timeout:       requestTimeout,
			Transport:     &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, IdleConnTimeout: time.Minute},
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
	}, nil
}

// Replicas returns the desired number of pods.
func (c *StatefulSet) Replicas(ctx context.Context) (int, error) {
	token, err := os.ReadFile(c.tokenFile) // each time, because the kubelet rotates it
	if err != nil {
		return 0, fmt.Errorf("read the service account: %w", err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.url, nil)
	if err != nil {
		return 0, err
	}
	request.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(token)))
	request.Header.Set("Accept", "application/json")
	response, err := c.http.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	var body struct {
		Kind, Message string
		Spec          struct{ Replicas int } // omitted if 0
	}
	err = json.NewDecoder(io.LimitReader(response.Body, maxResponseBytes)).Decode(&body)
	switch {
	case response.StatusCode != http.StatusOK:
		return 0, fmt.Errorf("the API server responded with %s: %s", response.Status, body.Message)
	case err != nil || body.Kind != "Scale" || body.Spec.Replicas < 0:
		return 0, errors.New("the API server's response is not the scale of a StatefulSet")
	}
	return body.Spec.Replicas, nil
}

// Close closes the connection to the API server.
func (c *StatefulSet) Close() { c.http.CloseIdleConnections() }

// PodOrdinal returns the number of the pod whose name begins an address, such as 2 for "nexus-2.nexus-peers:15476". ok is false if
// the address is not that of a pod of the set.
func PodOrdinal(set, address string) (ordinal int, ok bool) {
	pod, _ := cutPod(address)
	digits, ok := strings.CutPrefix(pod, set+"-")
	ordinal, err := strconv.Atoi(digits)
	return ordinal, ok && err == nil && ordinal >= 0 && strconv.Itoa(ordinal) == digits
}

// PodSibling returns the address of the pod with the given ordinal, from the address of any pod of the set.
func PodSibling(set, address string, ordinal int) string {
	_, rest := cutPod(address)
	return fmt.Sprintf("%s-%d%s", set, ordinal, rest)
}

// cutPod splits an address after the first label of its host.
func cutPod(address string) (pod, rest string) {
	if end := strings.IndexAny(address, ".:"); end >= 0 {
		return address[:end], address[end:]
	}
	return address, ""
}
