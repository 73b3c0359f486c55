// Package datepattern reads dates, times and durations by a pattern, as date('31.01.2027', 'dd.MM.yyyy') and its relatives do.
//
// The patterns of dates and times follow Java's DateTimeFormatter, with English names and weeks that begin on Sunday. Parse
// compiles a pattern into elements (pattern.go), lets each read a field from the text (scan.go, zone.go), and resolves the fields
// into a date and a time of day (resolve.go). Durations have simpler patterns of their own (duration.go).
//
// Invariants: a pattern has at most MaxPatternBytes, and bounds the memory; the time is linear in the pattern and the text.
//
// It must not depend on queries, a clock or the system's time zones.
package datepattern
