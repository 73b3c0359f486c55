package audit

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/hivellm/nexus/raft/files"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func open(t testing.TB, c Config) *Log {
	t.Helper()
	c.NodeID, c.Node = "id-1", "n1"
	l, err := Open(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l
}

var errDisk = errors.New("no space left")

// refuseWhile simulates a disk that is full while full is set.
func refuseWhile(full *atomic.Bool) func() error {
	return func() error {
		if full.Load() {
			return errDisk
		}
		return nil
	}
}

func record(i int) Record {
	return Record{
		Time: time.UnixMilli(int64(i)), TenantID: fmt.Sprintf("t%d", i%3), KeyID: "k", Function: "cypher.read",
		Outcome: OK, Rows: int64(i), Duration: time.Duration(i) * time.Millisecond, RequestID: fmt.Sprint(i),
	}
}

// fill writes n records and closes the log.
func fill(t *testing.T, c Config, n int) Head {
	t.Helper()
	l := open(t, c)
	for i := range n {
		if err := l.Append(record(i)); err != nil {
			t.Fatal(err)
		}
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	return l.Head()
}

func TestLog_KeepsEveryRecordOfEveryWriterInOneChain(t *testing.T) {
	dir := t.TempDir()
	c := Config{Dir: dir, SegmentBytes: 20_000, Segments: 1000}
	const writers, each = 8, 500
	for run := range 3 {
		l := open(t, c)
		var wait sync.WaitGroup
		for w := range writers {
			wait.Go(func() {
				for i := range each {
					if err := l.Append(record(w*each + i)); err != nil {
						t.Error(err)
					}
				}
			})
		}
		wait.Wait()
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		report, err := Verify(dir, "id-1", l.Head())
		if err != nil || report.Records != uint64((run+1)*writers*each) || report.Head != l.Head() || report.Files < 2 {
			t.Fatalf("got report %+v and error %v; want %d records, several files and the head %+v", report, err, (run+1)*writers*each, l.Head())
		}
	}
	if l := open(t, c); l.Head().Seq != 3*writers*each {
		t.Fatalf("reopened at %+v, want Seq %d", l.Head(), 3*writers*each)
	}
}

// TestLog_RemovesTheOldestFiles, but no files of others.
func TestLog_RemovesTheOldestFiles(t *testing.T) {
	dir := t.TempDir()
	others := []string{"audit-notes.txt", segmentPrefix + strings.Repeat("x", segmentDigits) + segmentSuffix}
	for _, name := range others {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	fill(t, Config{Dir: dir, SegmentBytes: 2000, Segments: 3}, 200)
	report, err := Verify(dir, "id-1")
	if err != nil || report.Files != 3 || report.First == 1 || report.Head.Seq != 200 {
		t.Fatalf("got report %+v and error %v; want the last 3 files, up to record 200", report, err)
	}
	for _, name := range others {
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			t.Errorf("another program's file was removed: %v", err)
		}
	}
}

func TestLog_ContinuesAfterATornLine(t *testing.T) {
	dir := t.TempDir()
	c := Config{Dir: dir}
	fill(t, c, 10)
	path := segmentAt(files.System{}, dir, 1).path
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, whole[:len(whole)-30], 0o600); err != nil {
		t.Fatal(err)
	}
	fill(t, c, 5)
	report, err := Verify(dir, "id-1")
	if err != nil || report.Records != 9+5 {
		t.Fatalf("got report %+v and error %v; want %d records", report, err, 9+5)
	}
}

// While the disk refuses writes, the log reports it and keeps its records. When the disk works again, nothing is missing.
func TestLog_LosesNothingWhileTheDiskRefuses(t *testing.T) {
	var full atomic.Bool
	dir := t.TempDir()
	l := open(t, Config{Dir: dir, SegmentBytes: 2000, injectFault: refuseWhile(&full)})
	full.Store(true)
	for i := range 50 {
		if err := l.Append(record(i)); err != nil {
			t.Fatal(err)
		}
	}
	deadline := time.Now().Add(10 * time.Second)
	for l.Check() == nil && time.Now().Before(deadline) {
		runtime.Gosched()
	}
	if err := l.Check(); !errors.Is(err, ErrUnavailable) || l.Failures() == 0 {
		t.Errorf("Check with a full disk: got %v, want ErrUnavailable and a failure counted", err)
	}
	full.Store(false)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if err := l.Append(record(3)); !errors.Is(err, ErrUnavailable) {
		t.Errorf("Append after Close: got %v, want ErrUnavailable", err)
	}
	if report, err := Verify(dir, "id-1"); err != nil || report.Records != 50 {
		t.Errorf("got %d records and error %v, want 50 records", report.Records, err)
	}
}

// Close reports records that a dead disk did not take, and Open fails on one.
func TestLog_ReportsADeadDisk(t *testing.T) {
	var dead atomic.Bool
	c := Config{Dir: t.TempDir(), injectFault: refuseWhile(&dead)}
	l := open(t, c)
	dead.Store(true)
	if err := l.Append(record(1)); err != nil {
		t.Fatal(err)
	}
	if err := l.Close(); err == nil {
		t.Error("Close succeeded although a record was lost")
	}
	c.Dir = t.TempDir()
	if _, err := Open(c); err == nil {
		t.Error("Open succeeded on a dead disk")
	}
}

// Append waits while there is no space at all.
func TestLog_WaitsForRoom(t *testing.T) {
	var full atomic.Bool
	dir := t.TempDir()
	l := open(t, Config{Dir: dir, SegmentBytes: 500_000, injectFault: refuseWhile(&full)})
	full.Store(true)
	const n = 2 * marginBytes / 300
	done := make(chan error, 1)
	go func() {
		for i := range n {
			if err := l.Append(record(i)); err != nil {
				done <- err
				return
			}
		}
		done <- nil
	}()
	for l.Waiting() == 0 {
		runtime.Gosched()
	}
	full.Store(false)
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if report, err := Verify(dir, "id-1"); err != nil || report.Records != n {
		t.Errorf("got %d records and error %v, want %d records", report.Records, err, n)
	}
}

// The test copies the files of a running log, which is what a killed process leaves.
func TestLog_AKilledProcessLosesNothing(t *testing.T) {
	dir, left := t.TempDir(), t.TempDir()
	c := Config{Dir: dir, SegmentBytes: 5000}
	l := open(t, c)
	for i := range 50 {
		if err := l.Append(record(i)); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.CopyFS(left, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	if report, err := Verify(left, "id-1", l.Head()); err != nil || report.Records != 50 {
		t.Fatalf("got %d records and error %v, want 50 records", report.Records, err)
	}
	c.Dir = left
	fill(t, c, 5)
	if report, err := Verify(left, "id-1", l.Head()); err != nil || report.Records != 55 {
		t.Fatalf("after a restart: got %d records and error %v, want 55 records", report.Records, err)
	}
	list, err := segments(files.System{}, left)
	if err != nil || len(list) < 3 {
		t.Fatalf("got %d files and error %v, want at least 3 files", len(list), err)
	}
	for _, s := range list {
		if data, err := os.ReadFile(s.path); err != nil || bytes.IndexByte(data, 0) >= 0 {
			t.Errorf("%s has unused space after its text, or cannot be read: %v", s.path, err)
		}
	}
}

func TestLog_Read(t *testing.T) {
	dir := t.TempDir()
	c := Config{Dir: dir, SegmentBytes: 3000}
	fill(t, c, 100)
	l := open(t, c)
	var seen []string
	for from := uint64(0); ; {
		page, err := l.Read(from, Filter{TenantID: "t1"}, 7)
		if err != nil || len(page.Entries) > 7 || page.Next < from {
			t.Fatalf("from %d: got %+v and error %v, want at most 7 entries and a later Next", from, page, err)
		}
		for _, e := range page.Entries {
			seen = append(seen, e.RequestID)
			if e.TenantID != "t1" || e.Node != "n1" || e.Rows != e.Time.UnixMilli() || e.Duration.Milliseconds() != e.Rows {
				t.Fatalf("got entry %+v, want one of tenant t1 on node n1 with matching time, rows and duration", e)
			}
		}
		if from = page.Next; !page.More {
			break
		}
	}
	if len(seen) != 33 || seen[0] != "1" || seen[32] != "97" {
		t.Fatalf("got %d entries %v, want 33 from 1 to 97", len(seen), seen)
	}
	list, err := segments(files.System{}, dir)
	if err != nil {
		t.Fatal(err)
	}
	edit(t, list[1], func(lines [][]byte) [][]byte { return append([][]byte{[]byte("{}\n")}, lines...) })
	if page, err := l.Read(0, Filter{}, MaxPage); !errors.Is(err, errBroken) {
		t.Errorf("reading a changed file: got %d records and error %v, want errBroken", len(page.Entries), err)
	}
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	if page, err := l.Read(0, Filter{}, MaxPage); err == nil {
		t.Errorf("got %d records from a removed directory, want an error", len(page.Entries))
	}
}

func TestRecord_HostileTexts(t *testing.T) {
	r := Record{Function: strings.Repeat("\x00\"\n\u2028é", 1000), RequestID: "\xff\xfe\",\"hash\":\"", Rows: -1}
	line, hash := sealedLine(&r, strings.Repeat("\x01", 10_000), 7, genesis("x"))
	entry, err := parseLine(line)
	if err != nil || entry.Hash != hash || entry.Seq != 7 || entry.Rows != -1 || len(line) > maxLine || bytes.ContainsAny(line, "\n\x00\x01") {
		t.Fatalf("got error %v and %d bytes %q; want a valid line without control characters", err, len(line), line)
	}
}

// Old logs have seq and prev at the beginning of their lines.
func TestRecord_GoldenWithTheLinkFirstIsRead(t *testing.T) {
	golden, err := os.ReadFile("testdata/line.golden")
	if err != nil {
		t.Fatal(err)
	}
	entry, err := parseLine(bytes.TrimSpace(golden))
	if err != nil || entry.Seq != 1 || entry.Prev != genesis("00000000-0000-4000-8000-000000000001") || entry.Code != "STORAGE_QUOTA_EXCEEDED" {
		t.Fatalf("got %+v and error %v", entry, err)
	}
}

func TestRecord_TheHashCoversATraceID(t *testing.T) {
	const id = "4bf92f3577b34da6a3ce929d0e0e4736"
	line, _ := sealedLine(&Record{Time: time.UnixMilli(1), Outcome: OK, RequestID: "r1", TraceID: id}, "n1", 1, genesis("n1"))
	if entry, err := parseLine(line); err != nil || entry.TraceID != id || !strings.Contains(string(line), `"r1","trace_id":"`+id+`","seq"`) {
		t.Errorf("%s: got %+v and %v", line, entry, err)
	}
	if _, err := parseLine([]byte(strings.Replace(string(line), id, "5"+id[1:], 1))); err == nil {
		t.Error("a changed trace id was accepted")
	}
}

func BenchmarkAppend(b *testing.B) {
	l := open(b, Config{Dir: b.TempDir()})
	r := record(5)
	b.ReportAllocs()
	for b.Loop() {
		if err := l.Append(r); err != nil {
			b.Fatal(err)
		}
	}
}

func sealedLine(r *Record, node string, seq uint64, prev string) (line []byte, hash string) {
	p, last := idleLines.New().(*pendingLine), linkOf(Head{seq - 1, prev})
	p.prepare(r, node)
	line = p.seal(&last)
	return line, string(last.hash[:])
}

func TestRecord_GoldenWithTheLinkLast(t *testing.T) {
	line, _ := sealedLine(&Record{Time: time.UnixMilli(1), Outcome: OK, RequestID: "r1"}, "n1", 2, strings.Repeat("a", hashHex))
	golden, err := os.ReadFile("testdata/line-23.golden")
	if err != nil || string(golden) != string(line)+"\n" {
		t.Fatalf("error %v\ngot  %s\nwant %s", err, line, golden)
	}
}

func TestAppend_ChainsLinesFromManyGoroutines(t *testing.T) {
	l := open(t, Config{Dir: t.TempDir(), SegmentBytes: 64 << 10})
	var writers sync.WaitGroup
	for range 8 {
		writers.Go(func() {
			for range 100 {
				if err := l.Append(record(5)); err != nil {
					t.Error(err)
				}
			}
		})
	}
	writers.Wait()
	page, err := l.Read(0, Filter{}, MaxPage)
	if err != nil || len(page.Entries) != 800 {
		t.Fatalf("got %d records and %v", len(page.Entries), err)
	}
	for i, entry := range page.Entries[1:] {
		if before := page.Entries[i]; entry.Prev != before.Hash || entry.Seq != before.Seq+1 {
			t.Fatalf("%+v follows %+v", entry, before)
		}
	}
}
