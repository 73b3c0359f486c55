package autobackup

import (
	"fmt"
	"strings"
	"time"

	cron "github.com/netresearch/go-cron"
)

const (
	defaultInterval = 24 * time.Hour
	minInterval     = time.Second
)

// Schedule returns when the backup after one of a given moment is due.
type Schedule func(last time.Time) time.Time

// ParseSchedule parses an interval, or a cron expression of five fields in UTC. "" means daily.
func ParseSchedule(text string) (Schedule, error) {
	const forms = `use an interval such as "6h", or a cron expression in UTC such as "30 2 * * *"`
	text = strings.TrimSpace(text)
	interval, err := time.ParseDuration(strings.TrimPrefix(text, "@every "))
	if text == "" {
		interval, err = defaultInterval, nil
	}
	switch {
	case err == nil && interval < minInterval:
		return nil, fmt.Errorf("invalid schedule %q: an interval is at least %v", text, minInterval)
	case err == nil:
		return func(last time.Time) time.Time { return last.Add(interval) }, nil
	case strings.Contains(text, "TZ="):
		return nil, fmt.Errorf("invalid schedule %q: time zones are not supported: %s", text, forms)
	}
	// Without DowOrDom this library wants both the day of the month and of the week to match, unlike cron.
	parsed, err := cron.MustNewParser(cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow | cron.Descriptor | cron.DowOrDom).Parse("TZ=UTC " + text)
	if err != nil {
		return nil, fmt.Errorf("invalid schedule %q: %s (%w)", text, forms, err)
	}
	if parsed.Next(time.Now()).IsZero() {
		return nil, fmt.Errorf("invalid schedule %q: it names no moment in the coming years", text)
	}
	return parsed.Next, nil
}
