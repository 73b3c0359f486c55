package console

import (
	"archive/zip"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"
)

func (b *browser) dryRun(status int, namesAndContents ...string) string {
	b.t.Helper()
	var body strings.Builder
	form := multipart.NewWriter(&body)
	for i := 0; i < len(namesAndContents); i += 2 {
		must(io.WriteString(must(form.CreateFormFile(url.PathEscape(namesAndContents[i]), "file")), namesAndContents[i+1]))
	}
	must(0, form.Close())
	return b.want(status, "POST /import?dry_run", body.String(), "Content-Type", form.FormDataContentType())
}

func TestImport_ReadsFilesInThisProcessAndLeavesNone(t *testing.T) {
	temporary := t.TempDir()
	t.Setenv("TMPDIR", temporary)
	b := open(t, start(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/cypher" { // for the types that the database has
			must(io.WriteString(w, `{"rows":[[0,[]]]}`))
			return
		}
		if r.URL.Path != "/ingest/check" {
			t.Errorf("a node got %s", r.URL)
		}
		must(io.WriteString(w, "{}"))
	}))
	var table, archive strings.Builder
	must(0, parquet.Write(&table, []struct{ Name string }{{"Ada"}}))
	members := zip.NewWriter(&archive)
	must(io.WriteString(must(members.Create("cities.csv")), "id,name\n1,Graz\n"))
	must(0, members.Close())

	got := b.dryRun(200, "in/people.parquet", table.String(), "in/README.md", "# Data", "all.zip", archive.String())
	got += b.dryRun(400, "broken.parquet", table.String()[:20])
	for _, want := range []string{`"nodes":2`, `[["Ada"]]`, `"path":"all.zip/cities.csv"`, "left out: in/README.md", `"detail":"broken.parquet: `} {
		if !strings.Contains(got, want) || strings.Contains(got, temporary) {
			t.Errorf("got %s\nwant %s, and no temporary path", got, want)
		}
	}
	for _, name := range []string{"../a.csv", temporary + "/a.csv", "", "."} {
		b.dryRun(400, name, "id,name\n1,x\n")
	}
	b.dryRun(400)
	b.want(401, "POST /import", "", headerKey, "unknown")
	b.want(401, "POST /import", "", headerToken, "wrong")
	if left := must(os.ReadDir(temporary)); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}
