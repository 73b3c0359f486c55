package audit

import (
	"bytes"
	"errors"
	"io/fs"
	"time"
)

// Bounds of one page.
const (
	// MaxPage is the largest number of records in a page.
	MaxPage = 1000
	// maxScanned is how many lines are read for one page, whether they match or not.
	maxScanned = 100_000
	// maxPageBytes bounds the lines of a page, which must fit into a message between nodes.
	maxPageBytes = 2 << 20
	// glancesPerScan is how many lines can be passed over without parsing in the time that one takes to parse.
	glancesPerScan = 32
	// linesPerStep is how many lines are read between two calls of Filter.Pace.
	linesPerStep = 64
)

// Filter selects records.
type Filter struct {
	// TenantID selects one tenant's records; "" selects all.
	TenantID string
	// TenantName adds to those the records of the tenants that had this name when a record was written, or have it by NameOf.
	TenantName string
	NameOf     func(tenantID string) string
	// Action selects the records of one action; "" selects all.
	Action string
	// Since selects records from this time on; zero selects all.
	Since time.Time
	// Pace, unless it is nil, is called regularly while lines are read. Its error ends the read.
	Pace func() error
}

// Takes reports whether the filter selects an entry.
func (f Filter) Takes(e *Entry) bool {
	return (f.Action == "" || f.Action == e.Action) && !e.Time.Before(f.Since) && f.takesTenant(e)
}

func (f Filter) takesTenant(e *Entry) bool {
	switch {
	case f.TenantID != "" && f.TenantID == e.TenantID:
		return true
	case f.TenantName != "":
		return f.TenantName == e.TenantName || f.TenantName == f.NameOf(e.TenantID)
	}
	return f.TenantID == ""
}

// mark returns a text that each selected line contains, or nil. Administrative records are rare, so a search for them passes
// over most lines without parsing them.
func (f Filter) mark() []byte {
	if f.Action == "" {
		return nil
	}
	return appendText(nil, "action", f.Action)
}

// Page is one page of a log.
type Page struct {
	Entries []Entry
	// Next is the sequence number to continue from. It advances even if no record matched.
	Next uint64
	// More reports whether there are records after Next.
	More bool
}

// Read returns up to limit matching records, starting at a sequence number (0 = the oldest that is kept).
func (l *Log) Read(from uint64, filter Filter, limit int) (Page, error) {
	own, err := l.Own()
	if err != nil {
		return Page{}, err
	}
	return own.Read(from, filter, limit, 1)
}

// Read is Log.Read for one of so many chains that are read for the same page.
func (c Chain) Read(from uint64, filter Filter, limit, chains int) (Page, error) {
	page := Page{Next: max(from, 1)}
	list := c.files
	mark := filter.mark()
	var scanned, glanced, size, lines int
	limit = min(max(limit, 1), MaxPage)
	if page.Next > c.Last {
		return page, nil
	}
	for i, s := range list {
		if i+1 < len(list) && list[i+1].first <= page.Next {
			continue // the whole file is before the page
		}
		page.Next = max(page.Next, s.first)
		skip := page.Next - s.first
		_, _, err := s.lines(func(line []byte) error {
			if len(page.Entries) == limit || scanned+glanced/glancesPerScan >= maxScanned/chains || size >= maxPageBytes/chains || page.Next > c.Last {
				return errPageFull
			}
			lines++
			if lines%linesPerStep == 1 && filter.Pace != nil {
				if err := filter.Pace(); err != nil {
					return err
				}
			}
			if skip > 0 {
				skip--
				return nil
			}
			if !bytes.Contains(line, mark) {
				glanced++
				page.Next++
				return nil
			}
			entry, err := parseLine(line)
			if err != nil {
				return err
			}
			if entry.Seq < page.Next {
				return nil
			}
			scanned++
			page.Next = entry.Seq + 1
			if filter.Takes(&entry) {
				size += len(line)
				page.Entries = append(page.Entries, entry)
			}
			return nil
		})
		if errors.Is(err, errPageFull) {
			break
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // the file may have been removed since it was listed
			return Page{}, err
		}
	}
	page.More = page.Next <= c.Last
	return page, nil
}

// errPageFull stops the scan when the page is complete.
var errPageFull = errors.New("the page is full")
