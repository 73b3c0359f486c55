package client

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
)

func TestCollect_ReadsOnlyWhatTheScopeAllows(t *testing.T) {
	dir := t.TempDir()
	host := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/index":
			fmt.Fprint(w, "file://"+dir+"/outside/a.csv")
		case "/moved":
			http.Redirect(w, r, "file://"+dir+"/outside/a.csv", http.StatusFound)
		case "/in script", "/constant":
			fmt.Fprint(w, "fetched")
		case "/cut":
			w.Header().Set("Content-Length", "10")
		default:
			http.NotFound(w, r)
		}
	}))
	defer host.Close()
	for _, name := range []string{"work", "script", "outside"} {
		if err := errors.Join(os.Mkdir(dir+"/"+name, 0o700), os.WriteFile(dir+"/"+name+"/a.csv", []byte("in "+name), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink("../outside", dir+"/work/link"); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir + "/work")
	typed := LocalFileScope{Typed: true}
	script := typed.Script(dir + "/script/s.cypher")
	const refused = "leads outside"
	for _, c := range []struct {
		scope     LocalFileScope
		url, want string
	}{
		{LocalFileScope{}, "file:///a.csv", "in work"}, {script, "file:///a.csv", "in script"}, {script, "file://" + dir + "/work/a.csv", refused},
		{script, "file://" + dir + "/outside/a.csv", refused}, {script, "file:///../outside/a.csv", refused},
		{script, "file:///%2e%2e/outside/a.csv", refused}, {LocalFileScope{}, "file:///link/a.csv", refused},
		{script.Script(dir + "/outside/s.cypher"), "file://" + dir + "/outside/a.csv", refused},
		{LocalFileScope{Dirs: []string{"../outside"}}, "file:///link/a.csv", "in outside"}, {typed, "file://" + dir + "/outside/a.csv", "in outside"},
		{typed, "file:///none", "no such file"}, {typed, "file:///link", "not a regular file"}, {typed, "a.csv", "not a URL"}, {typed, "s3://a/b", "scheme s3"},
		{typed, host.URL + "/none", "status 404"}, {typed, host.URL + "/cut", "unexpected EOF"}, {typed, host.URL + "/moved", "unsupported protocol"},
		{typed, host.URL + "/index' AS i LOAD CSV FROM i[0] + '", refused},
		{script, "file:///a.csv' AS a LOAD CSV FROM '" + host.URL + "/' + a[0] + '", "may depend on a local file"},
		{LocalFileScope{}, "file:///a.csv' AS a WITH a WHERE a[0] STARTS WITH 'i' LOAD CSV FROM '" + host.URL + "/' + size(a) + '", "may depend on a local file"},
		{script, "file:///a.csv' AS a LOAD CSV FROM '" + host.URL + "/constant", "in script"},
		{typed, "file://" + dir + "/script/a.csv' AS a LOAD CSV FROM '" + host.URL + "/' + a[0] + '", "in script"},
	} {
		files, err := CollectLocalFiles(t.Context(), "LOAD CSV FROM '"+c.url+"' AS r RETURN r", nil, c.scope)
		got := fmt.Sprint(err)
		if err == nil {
			text, _ := io.ReadAll(files.list[0].content())
			got = string(text)
			files.Close()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s in %+v: got %s, want %s", c.url, c.scope, got, c.want)
		}
	}
}
