package value

import "fmt"

// TemporalError says why a temporal value, a duration or a point could not be created or computed. The message is meant
// for the author of the query.
type TemporalError struct{ Message string }

// Error implements error.
func (e *TemporalError) Error() string { return e.Message }

func temporalFault(format string, args ...any) error {
	return &TemporalError{fmt.Sprintf(format, args...)}
}

var (
	errDateRange     = &TemporalError{"the date is outside the years -999999999 to 999999999"}
	errDurationRange = &TemporalError{"the duration does not fit into 64-bit months, days and seconds"}
)

// missingWeekError says that a string is well-formed, but names a week that its year lacks.
type missingWeekError struct{ error }

func (e missingWeekError) Unwrap() error { return e.error }

// WellFormed tells the error apart from those for strings that cannot be read.
func (missingWeekError) WellFormed() {}
