package changes

import (
	"encoding/base64"
	"encoding/binary"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
)

// A cursor is its format, a number and a hash. The hash begins at random in each stream, so a cursor holds in no other database.
const cursorFormat, cursorBytes = 1, 1 + 8 + 8

const reloadHint = "load the data again, and go on from the cursor of that load"

var (
	errMalformedCursor = &apierror.Error{Code: apierror.CursorInvalid, Detail: "The text is not a cursor", Hint: "pass the id of an event, or one from db.cdc.current() or db.cdc.earliest()"}
	errGap             = &apierror.Error{
		Code: apierror.CursorInvalid, Hint: reloadHint,
		Detail: "The changes after the cursor are not kept: they were too old or too many, those of a delete did not fit on a disk or into memory, the database was replaced or restored, its capture was off, or the cursor is of another database",
	}
	errAhead      = apierror.New(apierror.Stale, "The cursor is newer than the data that this query reads: send it again, as a strong read or in a new transaction")
	errBegunSince = apierror.New(apierror.Stale, "Capture was switched on after the data that this query reads: send it again, in a new transaction")
	errOff        = &apierror.Error{Code: apierror.CaptureOff, Detail: "The database does not capture its changes", Hint: "run ALTER DATABASE name SET OPTION txLogEnrichment 'FULL'"}
	// errEnded is errOff for a reader over HTTP that has a cursor.
	errEnded = &apierror.Error{Code: apierror.CursorInvalid, Detail: "The database does not capture its changes, so no cursor holds", Hint: errOff.Hint + ", then " + reloadHint}
)

// FormatCursor returns a cursor as clients see it.
func FormatCursor(c graph.Cursor) string {
	raw := binary.BigEndian.AppendUint64([]byte{cursorFormat}, c.Number)
	return base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint64(raw, c.Hash))
}

// ParseCursor reverses FormatCursor.
func ParseCursor(text string) (graph.Cursor, error) {
	raw, err := base64.RawURLEncoding.Strict().DecodeString(text)
	if err != nil || len(raw) != cursorBytes || raw[0] != cursorFormat {
		return graph.Cursor{}, errMalformedCursor
	}
	return graph.Cursor{Number: binary.BigEndian.Uint64(raw[1:]), Hash: binary.BigEndian.Uint64(raw[9:])}, nil
}
