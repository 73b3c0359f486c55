package storage

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
)

// roles stands in for STS, a container's agent and the metadata service.
func roles(w http.ResponseWriter, r *http.Request) {
	const keys = `{"Code": "Success", "AccessKeyId": %q, "SecretAccessKey": "the-secret", "Expiration": "2999-01-01T00:00:00Z"}`
	switch {
	case r.Method == http.MethodPost:
		fmt.Fprint(w, `<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleWithWebIdentityResult>
			<Credentials><AccessKeyId>web</AccessKeyId><SecretAccessKey>the-secret</SecretAccessKey></Credentials>
			</AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`)
	case r.URL.Path == "/container":
		fmt.Fprintf(w, keys, "container")
	case strings.HasSuffix(r.URL.Path, "/role"):
		fmt.Fprintf(w, keys, "instance")
	default:
		fmt.Fprint(w, "role")
	}
}

func TestChain_TakesTheFirstSourceThatIsConfigured(t *testing.T) {
	var asked atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked.Add(1)
		roles(w, r)
	}))
	defer server.Close()
	file := func(content string) string {
		path := filepath.Join(t.TempDir(), "file")
		must(t, os.WriteFile(path, []byte(content), 0o600))
		return path
	}
	shared := "AWS_SHARED_CREDENTIALS_FILE=" + file("[work]\naws_access_key_id=work\naws_secret_access_key=the-secret\n[role]\nrole_arn=x\n")
	for _, c := range []struct {
		variables     []string
		signer, error string
	}{
		{[]string{"AWS_ACCESS_KEY_ID=static", "AWS_SECRET_ACCESS_KEY=the-secret", shared, "AWS_PROFILE=work"}, "static", ""},
		{[]string{shared, "AWS_PROFILE=work"}, "work", ""},
		{[]string{"AWS_WEB_IDENTITY_TOKEN_FILE=" + file("token"), "AWS_ROLE_ARN=arn"}, "web", ""},
		{[]string{shared, "AWS_CONTAINER_CREDENTIALS_FULL_URI=" + server.URL + "/container"}, "container", ""},
		{[]string{"AWS_EC2_METADATA_DISABLED=false"}, "instance", ""}, // from the server above
		{nil, "", "set AWS_ACCESS_KEY_ID"},
		{[]string{"AWS_EC2_METADATA_DISABLED=TRUE", "AWS_REGION="}, "", "set AWS_ACCESS_KEY_ID"},
		{[]string{"AWS_ACCESS_KEY_ID=static"}, "", "its secret is missing"},
		{[]string{shared, "AWS_PROFILE=typo"}, "", "profile typo"},
		{[]string{shared, "AWS_PROFILE=role"}, "", "role_arn"},
		{[]string{"AWS_SHARED_CREDENTIALS_FILE=" + file("[default]\nthe-secret\n")}, "", "profile default"},
		{[]string{"AWS_WEB_IDENTITY_TOKEN_FILE=" + file("") + ".missing"}, "", "web identity"},
	} {
		f, _ := newFakeS3(t)
		for _, variable := range append([]string{"AWS_ACCESS_KEY_ID=", "AWS_SECRET_ACCESS_KEY=",
			"AWS_EC2_METADATA_SERVICE_ENDPOINT=" + server.URL, "AWS_ENDPOINT_URL_STS=" + server.URL}, c.variables...) {
			name, value, _ := strings.Cut(variable, "=")
			t.Setenv(name, value)
		}
		asked.Store(0)
		store, err := Open("s3://bucket", Options{Endpoint: f.URL})
		must(t, err)
		_, err = store.List(t.Context(), "", "")
		f.locked(func() {
			if c.error == "" && (err != nil || !strings.Contains(f.signers[0], "Credential="+c.signer+"/")) {
				t.Errorf("%v: got %v, signed %v", c.variables, err, f.signers)
			}
			if said := fmt.Sprint(err); c.error != "" && (!strings.Contains(said, c.error) || strings.Contains(said, "the-secret") || len(f.signers)+int(asked.Load()) > 0) {
				t.Errorf("%v: got %v after %d and %d requests", c.variables, err, len(f.signers), asked.Load())
			}
		})
	}
}
