package boltcopy

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/importer"
)

// phase is what a download does next.
type phase int

const (
	readSchema phase = iota
	readNodes
	readRelationships
	complete
)

// Progress is a download's checkpoint.
type Progress struct {
	Began time.Time `json:"began"`
	// SourceID is that of the source's database, if it has one.
	SourceID string `json:"source_id"`
	AsJSON   bool   `json:"as_json"`
	// Before is what the target had when the download began; Expected, what the source had. Read is in the file.
	Before   Counts `json:"before"`
	Expected Counts `json:"expected"`
	Read     Counts `json:"read"`
	// Omitted is what cannot be carried. Notes is what is carried in another form.
	Omitted Findings `json:"omitted"`
	Notes   Findings `json:"notes"`
	// SetMigrations is the last statement of the file, which stores the record of migrations; "" if the source has none.
	SetMigrations string `json:"set_migrations,omitempty"`

	Phase phase `json:"phase"`
	// Next is the lowest id of the phase that has not been read.
	Next int64 `json:"next"`
	Size int64 `json:"size"`
}

func (p Progress) clone() Progress {
	p.Omitted = slices.Clone(p.Omitted)
	p.Notes = slices.Clone(p.Notes)
	return p
}

// Download is the file with a source's contents.
type Download struct {
	Progress
	Path string
	// Resumed is set if an earlier run began it.
	Resumed bool
	// Report, if set, is called after each page.
	Report func(Progress)

	file     *os.File
	out      *bufio.Writer
	memgraph bool
	saved    time.Time
}

// saveEvery is the time between two checkpoints.
const saveEvery = time.Second

// Open opens the download at a path. With restart, what an earlier run has left is removed. asJSON stores the properties that
// Nexus has no type for as JSON text.
func Open(path string, asJSON, restart bool) (*Download, error) {
	d := &Download{Path: path, Progress: Progress{Began: time.Now(), AsJSON: asJSON}}
	if restart {
		if err := d.Remove(); err != nil {
			return nil, err
		}
	}
	text, err := os.ReadFile(d.checkpointPath())
	if errors.Is(err, fs.ErrNotExist) {
		return d, nil
	}
	if err := cmp.Or(err, json.Unmarshal(text, &d.Progress)); err != nil {
		return nil, fmt.Errorf("read %s: %w; --restart starts over", d.checkpointPath(), err)
	}
	if info, err := os.Stat(path); err != nil || info.Size() < d.Size {
		return nil, fmt.Errorf("%s, the download of an unfinished copy, is missing or cut short: remove what the copy wrote, then use --restart", path)
	}
	d.Resumed = true
	if d.AsJSON != asJSON {
		return nil, errors.New("an unfinished copy began with another value of --as-json: use the same, or --restart")
	}
	return d, nil
}

func (d *Download) checkpointPath() string { return d.Path + ".checkpoint" }

// Remove deletes the file and its checkpoint.
func (d *Download) Remove() error {
	return errors.Join(os.RemoveAll(d.checkpointPath()), os.RemoveAll(d.Path))
}

// Fetch reads what the file still lacks.
func (d *Download) Fetch(ctx context.Context, s *Source, t Target) (err error) {
	var id string
	if d.memgraph, id, err = s.identify(ctx); err != nil {
		return err
	}
	if d.Resumed && id != d.SourceID {
		return errors.New("an unfinished copy began with another database at this address: use its credentials, or --restart")
	}
	d.SourceID = id
	if d.Phase == complete {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(d.Path), 0o700); err != nil {
		return err
	}
	if d.file, err = os.OpenFile(d.Path, os.O_WRONLY|os.O_CREATE, 0o600); err != nil {
		return err
	}
	defer d.file.Close() // save has synced it
	d.out = bufio.NewWriterSize(d.file, 1<<16)
	if err := d.rewind(d.Progress); err != nil {
		return err
	}
	for d.Phase != complete {
		if d.Phase == readSchema {
			err = d.begin(ctx, s, t)
		} else {
			err = d.readEntities(ctx, s)
		}
		if err == nil && d.Phase+1 == complete {
			err = d.writeStatement(d.SetMigrations)
		}
		if err != nil {
			return err
		}
		d.Phase, d.Next = d.Phase+1, 0
		if err := d.save(); err != nil {
			return err
		}
	}
	return nil
}

// begin counts both databases, and writes the schema.
func (d *Download) begin(ctx context.Context, s *Source, t Target) (err error) {
	if d.Before, err = countTarget(ctx, t); err != nil {
		return err
	}
	existing, err := targetSchema(ctx, t)
	if err != nil {
		return err
	}
	if d.Expected, err = s.Count(ctx); err != nil {
		return err
	}
	read := d.neo4jRules
	if d.memgraph {
		read = d.memgraphRules
	}
	rules, err := read(ctx, s)
	if err != nil {
		return err
	}
	if err := d.expectMigrations(ctx, s); err != nil {
		return err
	}
	return d.writeSchema(ctx, rules, existing)
}

func (d *Download) write(line []byte) error {
	d.Size += int64(len(line))
	_, err := d.out.Write(line)
	return err
}

// rewind takes back what was written since an earlier state.
func (d *Download) rewind(to Progress) error {
	if err := d.out.Flush(); err != nil {
		return err
	}
	d.Progress = to.clone()
	_, err := d.file.Seek(d.Size, io.SeekStart)
	return cmp.Or(err, d.file.Truncate(d.Size))
}

// save writes the checkpoint.
func (d *Download) save() error {
	if err := cmp.Or(d.out.Flush(), d.file.Sync()); err != nil {
		return err
	}
	d.saved = time.Now()
	return importer.SaveState(d.checkpointPath(), d.Progress)
}
