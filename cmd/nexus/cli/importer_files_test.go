package cli_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/cmd/nexus/importer"
)

// listing is a source.Sink that writes a line for all it gets.
type listing struct{ strings.Builder }

func (l *listing) Record(r *record.Record) error {
	fmt.Fprint(l, r.Names)
	for i, v := range r.Values {
		fmt.Fprintf(l, " %s:%s=%s", r.Keys[i], record.TypeOf(v), record.TypeOf(v).Format(v))
	}
	return l.WriteByte('\n')
}

func (l *listing) Fault(f *record.Fault) error { return f }

// wantListed imports a path of a folder with files, and looks for texts among the records, the notes and the error.
func wantListed(t *testing.T, contents map[string][]byte, path string, wanted ...string) {
	t.Helper()
	wantListedWith(t, contents, path, nil, wanted...)
}

func wantListedWith(t *testing.T, contents map[string][]byte, path string, given source.Given, wanted ...string) {
	t.Helper()
	folder := t.TempDir()
	for name, content := range contents {
		check(t, os.MkdirAll(filepath.Dir(filepath.Join(folder, name)), 0o700))
		check(t, os.WriteFile(filepath.Join(folder, name), content, 0o600))
	}
	var files importer.Files
	defer files.Close()
	var l listing
	plan, err := new(source.Plan), files.Open([]string{filepath.Join(folder, path)}, nil)
	if err == nil {
		plan, err = source.NewPlan(files.List, given)
	}
	for i := 0; err == nil && i < len(plan.Parts); i++ {
		err = plan.Parts[i].Read(&l)
	}
	got := fmt.Sprint("refused: ", err)
	if err == nil {
		got = l.String() + strings.Join(plan.Notes, "\n")
	}
	for _, want := range wanted {
		if !strings.Contains(strings.ReplaceAll(got, folder+"/", ""), want) {
			t.Errorf("got\n%s\nwant %s", got, want)
		}
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func parquetFile(t *testing.T) []byte {
	type address struct {
		City *string `parquet:"city"`
	}
	type row struct {
		Zip   string    `parquet:"zip"`
		Large uint64    `parquet:"large"`
		Price int64     `parquet:"price,decimal(2:10)"`
		Tags  []float32 `parquet:"tags,list"`
		Home  *address  `parquet:"home"`
		At    time.Time `parquet:"at,timestamp(millisecond)"`
	}
	var file bytes.Buffer
	check(t, parquet.Write(&file, []row{{"007", math.MaxUint64, -125, []float32{0.5, 2}, &address{}, time.UnixMilli(-1)}, {Zip: "NULL", Large: 1, At: time.Unix(0, 0)}}))
	return file.Bytes()
}

func TestFiles_ParquetKeepsItsTypes(t *testing.T) {
	file := parquetFile(t)
	wantListed(t, map[string][]byte{"items.bin": file}, "items.bin",
		`[Item] at:datetime=1969-12-31T23:59:59.999Z home:string={"city":null} large:string=18446744073709551615 price:double=-1.25 tags:double[]=0.5;2.0 zip:string=007`,
		"large:string=1 price:double=0.0 tags:json=[] zip:string=NULL", "large is text")
	wantListed(t, map[string][]byte{"a": file[:len(file)/2]}, "a", "refused: a: read the Parquet file")
}

// The workbook has the sheets Sheet1, which is empty, People, with a title above its table, Knows, and Secret, which is hidden.
func TestFiles_WorkbookHasATableInEachSheet(t *testing.T) {
	wantListed(t, workbook(t, "sheets"), "b.xlsx",
		"[Person] born:date=1990-02-03 id:long=1 pay:double=1.0 zip:string=01581\n[Person] id:long=2 pay:double=2.5 zip:string=20095\n[KNOWS] well:boolean=true\n",
		"left out: b.xlsx/Secret: the sheet is hidden", "left out: b.xlsx/Sheet1", "line 3 is taken for the header")
}

func TestFiles_FoldersAndArchivesListWhatIsLeftOut(t *testing.T) {
	contents := map[string][]byte{
		"d/people.csv": []byte("id\n1\n"), "d/sub/knows.txt": []byte("# source target\n1 1\n"), "d/sub/items.parquet": parquetFile(t),
		"d/README.md": []byte("# Data\n"), "d/.old/people.csv": []byte("id\n2\n"), "d/more.zip": []byte("PK\x03\x04"),
	}
	wanted := []string{"[Person] id:long=1\n", "[KNOWS]\n", "zip:string=007", "d/README.md: ", "d/.old", "d/more.zip: "}
	wantListed(t, contents, "d", wanted...)

	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	for name, content := range contents {
		member, err := archive.Create(name)
		check(t, err)
		member.Write(content)
	}
	check(t, archive.Close())
	wantListed(t, map[string][]byte{"a.zip": file.Bytes()}, "a.zip", wanted...)
}

func TestFiles_RefusesAnArchiveThatExpandsTooFar(t *testing.T) {
	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	_, err := archive.CreateRaw(&zip.FileHeader{Name: "a.csv", UncompressedSize64: 1 << 40})
	check(t, err)
	check(t, archive.Close())
	wantListed(t, map[string][]byte{"a.zip": file.Bytes()}, "a.zip", "expands to more than 1024 MiB")
}

func TestFiles_RefusesTablesWithVersions(t *testing.T) {
	for log, want := range map[string]string{
		"_delta_log/0.json": "Delta Lake", ".hoodie/hoodie.properties": "Hudi", "metadata/snap-1-0-a.avro": "Iceberg",
		"metadata/snap-shots.csv": "[Order] ", "_SUCCESS": "[Order] ",
	} {
		wantListed(t, map[string][]byte{"orders/part-00000.parquet": parquetFile(t), "orders/" + log: []byte("a\n1\n")}, "orders", want)
	}
}

func TestFiles_NamesEncryptedParquet(t *testing.T) {
	for _, start := range []string{"PARE\x15", "PARE\x80\x00\x00\x00", "PAR1\x80\x00\x00\x00"} {
		wantListed(t, map[string][]byte{"a.parquet": []byte(start + "\x01\x02")}, "a.parquet", "an encrypted Parquet file")
	}
}
