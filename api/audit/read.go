package audit

import (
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
)

// Filter selects records.
type Filter struct {
	// TenantID selects one tenant's records; "" selects all.
	TenantID string
	// Since selects records from this time on; zero selects all.
	Since time.Time
}

func (f Filter) takes(e *Entry) bool {
	return (f.TenantID == "" || f.TenantID == e.TenantID) && !e.Time.Before(f.Since)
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
	page, list, scanned := Page{Next: max(from, 1)}, c.files, 0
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
			if len(page.Entries) == limit || scanned >= maxScanned/chains || page.Next > c.Last {
				return errPageFull
			}
			if skip > 0 {
				skip--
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
			if filter.takes(&entry) {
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
