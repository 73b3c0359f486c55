package storage

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// A bucket with a retention policy refuses to replace the head and the claim. Their later values are then written as revisions:
// new files in a directory beside the record, whose names sort by time.

const (
	// currentFor is the age up to which a record is taken without looking for revisions, so that other buckets are rarely listed.
	currentFor = ArchiveInterval * 3 / 2
	// maxAhead keeps the revision of a node with a wrong clock from hiding all later ones.
	maxAhead = time.Minute
)

// lookBack are the periods in which the newest revision is sought before all are listed: a day has thousands.
var lookBack = []time.Duration{time.Minute, time.Hour, 24 * time.Hour}

var revisionPattern = regexp.MustCompile(`^\d{8}T\d{6}\.\d{3}Z-\d{20}\.json$`)

// revised is a record that changes.
type revised interface{ revision() string }

func (h Head) revision() string  { return revisionName(h.Time, h.Index) }
func (c Claim) revision() string { return revisionName(c.Time, 0) }

func revisionName(at time.Time, index uint64) string {
	return fmt.Sprintf("%s-%020d.json", at.UTC().Format(NameTime), index)
}

func revisionsDir(file string) string { return strings.TrimSuffix(file, ".json") + "s" }

// unlessRetained is for writing a file whose name determines its meaning, so that an existing one serves as well.
func unlessRetained(err error) error {
	if errors.Is(err, ErrRetained) {
		return nil
	}
	return err
}

func (l Log) replace(ctx context.Context, file string, record revised) error {
	if err := l.writeRecord(ctx, file, record); !errors.Is(err, ErrRetained) {
		return err
	}
	return unlessRetained(l.writeRecord(ctx, revisionsDir(file)+"/"+record.revision(), record))
}

// readLatest returns a record or its newest revision. Without the record, revisions do not count.
func readLatest[T revised](ctx context.Context, l Log, file string) (T, error) {
	var missing T
	record, err := readRecord[T](ctx, l, file)
	now := time.Now()
	own := record.revision()
	ago := func(d time.Duration) string { return revisionName(now.Add(-d), 0) }
	if err != nil || own == missing.revision() || own > ago(currentFor) {
		return record, err
	}
	var starts []string
	for _, period := range lookBack {
		starts = append(starts, max(own, ago(period)))
	}
	for _, after := range slices.Compact(append(starts, own)) {
		files, err := l.revisions(ctx, file, after, ago(-maxAhead))
		if err != nil {
			return missing, err
		}
		if len(files) > 0 {
			return readRecord[T](ctx, l, files[len(files)-1])
		}
	}
	return record, nil
}

// revisions returns the files of a record's revisions between two names, the oldest first.
func (l Log) revisions(ctx context.Context, file, after, before string) (files []string, err error) {
	entries, err := l.Store.List(ctx, l.nameOf(revisionsDir(file)), after)
	for _, entry := range entries {
		if entry.Name < before && revisionPattern.MatchString(entry.Name) {
			files = append(files, revisionsDir(file)+"/"+entry.Name)
		}
	}
	return files, err
}

// RevisionsBefore returns the names of the revisions before a moment: a list for each record, the oldest first.
func (l Log) RevisionsBefore(ctx context.Context, moment time.Time) (lists [][]string, err error) {
	for _, record := range []string{headFile, claimFile} {
		names, err := l.revisions(ctx, record, "", revisionName(moment, 0))
		if err != nil {
			return nil, err
		}
		for i, file := range names {
			names[i] = l.nameOf(file)
		}
		lists = append(lists, names)
	}
	return lists, nil
}
