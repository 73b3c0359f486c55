//go:build linux

package main

import (
	"bytes"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

const (
	apiAddress  = "127.0.0.1:6443"
	etcdURL     = "http://127.0.0.1:2379"
	etcdPeerURL = "http://127.0.0.1:2380"
	// namespace enforces the Pod Security level "restricted".
	namespace = "graph"
	nodeName  = "machine"
)

// The paths of the namespace's resources.
const (
	core      = "/api/v1/namespaces/" + namespace
	discovery = "/apis/discovery.k8s.io/v1/namespaces/" + namespace
)

// controllers are those that the chart depends on.
var controllers = []string{
	"statefulset-controller", "endpointslice-controller", "disruption-controller", "garbage-collector-controller",
	"serviceaccount-controller", "root-ca-certificate-publisher-controller", "persistentvolumeclaim-protection-controller",
}

// apiServer is a client of the API server, as an administrator.
type apiServer struct {
	token string
	http  *http.Client
}

// object is JSON for requests.
type object = map[string]any

// startControlPlane starts etcd, the API server and the controllers, and points Helm and kubectl at them.
func startControlPlane(h *host) *apiServer {
	dir := filepath.Join(h.work, "control")
	check(os.Mkdir(dir, 0o700))
	file := func(name string, content []byte) string {
		check(os.WriteFile(filepath.Join(dir, name), content, 0o600))
		return filepath.Join(dir, name)
	}
	a, authority := &apiServer{token: rand.Text()}, filepath.Join(dir, "apiserver.crt")
	key := file("accounts.key", pem.EncodeToMemory(&pem.Block{
		Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(must(rsa.GenerateKey(rand.Reader, 2048))),
	}))
	kubeconfig := file("kubeconfig", must(json.Marshal(object{
		"apiVersion": "v1", "kind": "Config", "current-context": "test",
		"clusters": []object{{"name": "test", "cluster": object{"server": "https://" + apiAddress, "certificate-authority": authority}}},
		"users":    []object{{"name": "test", "user": object{"token": a.token}}},
		"contexts": []object{{"name": "test", "context": object{"cluster": "test", "user": "test", "namespace": namespace}}},
	})))
	check(os.Setenv("KUBECONFIG", kubeconfig))
	check(os.Setenv("HOME", dir)) // for their caches
	daemon := func(name string, arguments ...string) {
		start(exec.Command(name, arguments...), filepath.Join(dir, name+".log"))
	}
	daemon("etcd", "--data-dir="+filepath.Join(dir, "etcd"), "--listen-client-urls="+etcdURL, "--advertise-client-urls="+etcdURL,
		"--listen-peer-urls="+etcdPeerURL, "--initial-advertise-peer-urls="+etcdPeerURL, "--initial-cluster=default="+etcdPeerURL)
	daemon("kube-apiserver", "--etcd-servers="+etcdURL, "--bind-address=127.0.0.1", "--advertise-address="+bridgeIP, "--cert-dir="+dir,
		"--endpoint-reconciler-type=none", "--service-cluster-ip-range="+serviceRange, "--authorization-mode=RBAC",
		"--token-auth-file="+file("tokens", []byte(a.token+",admin,admin,system:masters\n")),
		"--service-account-issuer=https://kubernetes.default.svc", "--service-account-key-file="+key, "--service-account-signing-key-file="+key)
	await("the API server", func() error {
		certificate, err := os.ReadFile(authority)
		if err != nil {
			return err
		}
		a.http = &http.Client{Timeout: time.Minute, Transport: &http.Transport{TLSClientConfig: trusting(certificate), MaxIdleConnsPerHost: 16}}
		return a.call(http.MethodGet, "/readyz", nil, nil)
	})
	forward(apiServiceIP+":443", func() string { return apiAddress })
	daemon("kube-controller-manager", "--kubeconfig="+kubeconfig, "--secure-port=0", "--leader-elect=false", "--root-ca-file="+authority,
		"--controllers="+strings.Join(controllers, ","))
	check(a.call(http.MethodPost, "/api/v1/nodes", object{"metadata": object{"name": nodeName}}, nil))
	check(a.call(http.MethodPost, "/api/v1/namespaces", object{"metadata": object{"name": namespace, "labels": object{
		"pod-security.kubernetes.io/enforce": "restricted", "pod-security.kubernetes.io/warn": "restricted",
	}}}, nil))
	await("the controllers", func() error { return a.get(core+"/serviceaccounts/default", nil) })
	return a
}

func trusting(authority []byte) *tls.Config {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	return &tls.Config{RootCAs: roots}
}

func (a *apiServer) get(path string, out any) error { return a.call(http.MethodGet, path, nil, out) }

func (a *apiServer) call(method, path string, in, out any) error {
	var body []byte
	if in != nil {
		body = must(json.Marshal(in))
	}
	request := must(http.NewRequest(method, "https://"+apiAddress+path, bytes.NewReader(body)))
	request.Header.Set("Authorization", "Bearer "+a.token)
	request.Header.Set("Content-Type", "application/json")
	if method == http.MethodPatch {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	response, err := a.http.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if body, err = io.ReadAll(response.Body); err != nil || response.StatusCode >= 300 {
		return fmt.Errorf("%s %s: %s: %s", method, path, response.Status, body)
	}
	if out == nil {
		return nil
	}
	return json.Unmarshal(body, out)
}

// list returns the items of a collection.
func list[T any](a *apiServer, path string) []T {
	var all struct{ Items []T }
	check(a.get(path, &all))
	return all.Items
}

// data returns the contents of a Secret or a ConfigMap, by key.
func (a *apiServer) data(kind, name string) (map[string][]byte, error) {
	var secret struct{ Data map[string][]byte }
	if kind == "secrets" {
		err := a.get(core+"/secrets/"+name, &secret)
		return secret.Data, err
	}
	var plain struct{ Data map[string]string }
	err := a.get(core+"/configmaps/"+name, &plain)
	secret.Data = map[string][]byte{}
	for key, value := range plain.Data {
		secret.Data[key] = []byte(value)
	}
	return secret.Data, err
}
