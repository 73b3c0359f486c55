package loadcsv

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/tenancy"
)

var ann, bob = tenancy.IDFromNumber(1), tenancy.IDFromNumber(2)

func check(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// newStore returns a store that resolves no name and opens no socket.
func newStore(t *testing.T, settings Settings) *Staging {
	settings.TempDir = t.TempDir()
	s, err := newStaging(settings, func(int64) error { return nil })
	check(t, err)
	s.resolve = func(context.Context, string, string) ([]netip.Addr, error) { return nil, errors.New("no resolver") }
	s.dial = func(context.Context, string, string) (net.Conn, error) { return nil, errors.New("no network") }
	return s
}

// fetch returns the text of a file, or its error with the hint.
func fetch(t *testing.T, s *Staging, address string) string {
	var text bytes.Buffer
	if err := s.Fetch(t.Context(), ann, address, &text); err != nil {
		return fmt.Sprint(err, "; ", err.(*apierror.Error).Hint)
	}
	return text.String()
}

func expect(t *testing.T, s *Staging, want map[string]string) {
	t.Helper()
	for address, part := range want {
		if got := fetch(t, s, address); !strings.Contains(got, part) || strings.Contains(got, "secret") {
			t.Errorf("%s: got %q, want %q", address, got, part)
		}
	}
}

func TestFetch_ReadsNothingByDefault(t *testing.T) {
	expect(t, newStore(t, Settings{}), map[string]string{
		"file:///a.csv": "load_csv.dir", "https://u:secret@files.test/a.csv?secret": "load_csv.hosts", "a.csv": "not a URL",
		"s3://bucket/a.csv": "scheme s3", "file://host/a.csv": "three slashes", "https://u:secret@files.test/%": "not a URL",
	})
}

func TestFetch_StaysInTheTenantsDirectory(t *testing.T) {
	dir := t.TempDir()
	own, other := filepath.Join(dir, ann.String()), filepath.Join(dir, bob.String())
	check(t, os.MkdirAll(own+"/sub", 0o700), os.Mkdir(other, 0o700),
		os.WriteFile(own+"/sub/a b.csv", []byte("own"), 0o600), os.WriteFile(other+"/b.csv", []byte("secret"), 0o600),
		os.Symlink("sub/a b.csv", own+"/inside"), os.Symlink(other, own+"/absolute"), os.Symlink("../"+bob.String(), own+"/relative"),
		syscall.Mkfifo(own+"/pipe", 0o600))
	const refused = "not a readable file inside"
	expect(t, newStore(t, Settings{Dir: dir}), map[string]string{
		"file:///sub/a%20b.csv": "own", "file:/sub/../inside": "own", "file:///none": "no such file", "file://" + other + "/b.csv": "no such file",
		"file:///../" + bob.String() + "/b.csv": refused, "file:///%2e%2e%2f" + bob.String() + "/b.csv": refused, "file:///../none": refused,
		"file:///absolute/b.csv": refused, "file:///relative/b.csv": refused, "file:///relative/none": refused,
		"file:///pipe": refused, "file:///sub": refused, "file:///a%00": refused,
	})
}

func TestFetch_DialsOnlyAllowedAddresses(t *testing.T) {
	s := newStore(t, Settings{Hosts: []string{"*.files.test", "http://*:81", "10.9.9.9"}, PrivateNetworks: prefixes("10.1.0.0/16")})
	var dialled string
	s.dial = func(_ context.Context, _, address string) (net.Conn, error) {
		dialled += address
		return nil, errors.New("no network")
	}
	for resolved, want := range map[string]string{
		"8.8.8.8": "8.8.8.8:443", "2606:4700::1": "[2606:4700::1]:443", "::ffff:10.1.2.3": "10.1.2.3:443", "127.0.0.1 8.8.8.8": "8.8.8.8:443",
		"127.0.0.1 ::1 0.0.0.0 :: 10.2.0.1 10.9.9.9 172.16.0.1 192.168.0.1":                         "",
		"169.254.0.1 fe80::1 fd00::1 100.64.0.1 224.0.0.1 255.255.255.255 198.18.0.1 0.1.2.3":       "",
		"::ffff:127.0.0.1 ::7f00:1 64:ff9b::7f00:1 2002:7f00:1:: 2001::1 2606:4700::1%eth0 fec0::1": "",
	} {
		s.resolve = func(context.Context, string, string) (list []netip.Addr, _ error) {
			for text := range strings.FieldsSeq(resolved) {
				list = append(list, netip.MustParseAddr(text))
			}
			return list, nil
		}
		dialled = ""
		if got := fetch(t, s, "https://A.files.test./a.csv"); dialled != want || want == "" && !strings.Contains(got, "no public address") {
			t.Errorf("%s: dialled %q with the result %q, want %q", resolved, dialled, got, want)
		}
	}
	s.resolve = func(context.Context, string, string) ([]netip.Addr, error) {
		return []netip.Addr{netip.MustParseAddr("8.8.8.8")}, nil
	}
	for address, want := range map[string]string{
		"https://10.9.9.9/": "10.9.9.9:443", "http://any.test:81/": "8.8.8.8:81", "http://10.9.9.9:81/": "", "http://[::1]:81/": "", "http://:81/": "",
		"https://files.test/": "", "https://evilfiles.test/": "", "https://a.files.test@other.test/": "", "http://a.files.test/": "", "https://a.files.test:444/": "",
	} {
		dialled = ""
		if fetch(t, s, address); dialled != want {
			t.Errorf("%s: dialled %q, want %q", address, dialled, want)
		}
	}
}

func TestFetch_ChecksEveryRedirect(t *testing.T) {
	var reached atomic.Bool
	unlisted := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { reached.Store(true) }))
	defer unlisted.Close()
	t.Setenv("HTTP_PROXY", unlisted.URL)
	listed := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch _, noCookie := r.Cookie("c"); r.URL.Path {
		case "/to":
			http.SetCookie(w, &http.Cookie{Name: "c", Value: "1"})
			http.Redirect(w, r, r.URL.RawQuery, http.StatusFound)
		case "/loop":
			http.Redirect(w, r, "/loop", http.StatusFound)
		case "/cut":
			w.Header().Set("Content-Length", "10")
		case "/rows":
			fmt.Fprint(w, "rows", noCookie, r.Referer(), ".")
		default:
			http.NotFound(w, r)
		}
	}))
	defer listed.Close()
	_, port, _ := net.SplitHostPort(listed.Listener.Addr().String())
	s := newStore(t, Settings{Hosts: []string{listed.URL, "http://inner.test:" + port}})
	s.resolve = func(context.Context, string, string) ([]netip.Addr, error) {
		return []netip.Addr{netip.MustParseAddr("127.0.0.1")}, nil
	}
	s.dial = new(net.Dialer).DialContext // all addresses here are those of the two servers
	expect(t, s, map[string]string{
		listed.URL + "/to?/rows": "rows<nil>.", listed.URL + "/none": "status 404", listed.URL + "/loop": "more than 10 times", listed.URL + "/cut": "was interrupted",
		unlisted.URL: "does not download", listed.URL + "/to?" + unlisted.URL: "it redirects to", listed.URL + "/to?file:///a": "it redirects to",
		listed.URL + "/to?http://inner.test:" + port + "/rows": "no public address",
	})
	if reached.Load() {
		t.Error("a host that is not listed was reached")
	}
}

func TestCheckHost_RefusesWhatItWouldIgnore(t *testing.T) {
	for _, text := range []string{"", "ftp://a.test", "a.test/path", "u@a.test", "a.*.test", "*a.test", "a.test:99999", "10.0.0.0/8"} {
		if CheckHost(text) == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

func gzipped(text string) string {
	var out strings.Builder
	w := gzip.NewWriter(&out)
	_, _ = io.WriteString(w, text)
	w.Close()
	return out.String()
}

func zipped(names ...string) string {
	var out strings.Builder
	w := zip.NewWriter(&out)
	for _, name := range names {
		part, _ := w.CreateHeader(&zip.FileHeader{Name: name})
		_, _ = io.WriteString(part, "in "+name)
	}
	w.Close()
	return out.String()
}

func stage(t *testing.T, set *StagedSet, content string) string {
	copied, err := set.Append(func(w io.Writer) error { return stagedCopy(t.Context(), w, strings.NewReader(content), nil) })
	if err == nil {
		copied, err = set.Unpack(t.Context(), "file:///a", copied, func() error { return nil })
	}
	if err != nil {
		return err.Error()
	}
	text, err := io.ReadAll(stagedText(copied))
	if err != nil {
		return err.Error()
	}
	return "<" + string(text) + ">"
}

func TestSet_UnpacksWithinItsBounds(t *testing.T) {
	s := newStore(t, Settings{MaxBytes: 1 << 20})
	for _, c := range [][2]string{
		{"", "<>"}, {"\xef\xbb\xbfa", "<a>"}, {gzipped("\xff\xfea\x00"), "<a>"}, {"\xff\xfe\x00\x00", "UTF-32"},
		{zipped("d/", "d/a.csv", "__MACOSX/d/a.csv", "d/.hidden"), "<in d/a.csv>"}, {zipped("a", "b"), "must have one file"}, {zipped(), "has no file"},
		{zipped(make([]string, 6000)...), "very many"}, {gzipped("text")[:20], "unexpected EOF"}, {gzipped(strings.Repeat("a", 1<<20)), "PAYLOAD_TOO_LARGE"},
	} {
		set := s.NewSet(ann)
		if got := stage(t, set, c[0]); !strings.Contains(got, c[1]) {
			t.Errorf("%.20q: got %.200s, want %s", c[0], got, c[1])
		}
		set.Close()
	}
	most, first, second, others := strings.Repeat("a", 600<<10), s.NewSet(ann), s.NewSet(ann), s.NewSet(bob)
	if a, b, c := stage(t, first, most), stage(t, second, most), stage(t, others, most); a[0] != '<' || !strings.HasPrefix(b, "OVERLOADED") || c[0] != '<' {
		t.Errorf("got %.30s, %.30s and %.30s, want only the tenant's second set refused", a, b, c)
	}
	for _, set := range []*StagedSet{first, second, others, first} {
		set.Close()
	}
	if left, err := os.ReadDir(s.settings.TempDir); err != nil || len(left) > 0 || s.total != 0 || len(s.held) > 0 {
		t.Errorf("left over: the files %v and %d bytes (%v)", left, s.total, err)
	}
}

func TestSet_AsksForTheRoomOfAllTheTenantsCopies(t *testing.T) {
	s := newStore(t, Settings{})
	s.checkDisk = func(heldBytes int64) error {
		if heldBytes > 1<<20 {
			return errors.New("no room")
		}
		return nil
	}
	most, first, second, others := strings.Repeat("a", 600<<10), s.NewSet(ann), s.NewSet(ann), s.NewSet(bob)
	if a, b, c := stage(t, first, most), stage(t, second, most), stage(t, others, most); a[0] != '<' || b != "no room" || c[0] != '<' {
		t.Errorf("got %.30s, %.30s and %.30s, want only the tenant's second set refused", a, b, c)
	}
	for _, set := range []*StagedSet{first, second, others} {
		set.Close()
	}
}
