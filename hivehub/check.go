package hivehub

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"unicode"
	"unicode/utf8"

	"github.com/hivellm/nexus/tenancy"
)

const (
	// MaxBody is the maximum size of a request or response body, in bytes.
	MaxBody = 1 << 20
	// MaxCursor is the maximum length of a cursor, in bytes.
	MaxCursor = 256
	// maxMessage is how many bytes of the hub's texts are kept.
	maxMessage = 200
	// periodLength is the length of YYYY-MM.
	periodLength = 7
)

// CheckUserID returns an error if a text cannot be a user id of the hub, or is unsafe in a path.
func CheckUserID(id string) error {
	if id == "" || len(id) > tenancy.MaxUserID || id == "." || id == ".." || !readable(id) {
		return fmt.Errorf("%q is not a user id: expected 1 to %d bytes of printable text", clip(id), tenancy.MaxUserID)
	}
	return nil
}

// CheckPeriod returns an error if a text is not a month, YYYY-MM.
func CheckPeriod(period string) error {
	ok := len(period) == periodLength && period[4] == '-'
	for i := 0; ok && i < periodLength; i++ {
		ok = i == 4 || period[i] >= '0' && period[i] <= '9'
	}
	if !ok || period[5:] < "01" || period[5:] > "12" {
		return fmt.Errorf("%q is not a period: expected YYYY-MM", clip(period))
	}
	return nil
}

func checkCursor(cursor Cursor) error {
	if len(cursor) > MaxCursor || !readable(string(cursor)) {
		return fmt.Errorf("%q is not a cursor", clip(string(cursor)))
	}
	return nil
}

// check returns an error if a quota is invalid.
func (q *Quota) check() error {
	if len(q.Plan) > tenancy.MaxPlanName || !readable(q.Plan) {
		return fmt.Errorf("%q is not a plan name", clip(q.Plan))
	}
	if q.Status != "" && !q.Status.Known() {
		return fmt.Errorf("unknown status %q", clip(string(q.Status)))
	}
	if q.Period != "" {
		return CheckPeriod(q.Period)
	}
	return nil
}

// check returns an error if a user is invalid, and copies plan and status into the quota.
func (u *User) check() error {
	if err := CheckUserID(u.UserID); err != nil {
		return err
	}
	if u.Quota.UserID != "" && u.Quota.UserID != u.UserID {
		return fmt.Errorf("%w: the quota belongs to %q", ErrWrongTenant, clip(u.Quota.UserID))
	}
	if u.Plan != "" {
		u.Quota.Plan = u.Plan
	}
	if u.Status != "" {
		u.Quota.Status = u.Status
	}
	u.Quota.UserID = u.UserID
	return u.Quota.check()
}

// check returns an error if a key cannot belong to a tenant.
func (k *Key) check() error {
	if err := tenancy.CheckKeyID(k.KeyID); err != nil {
		return err
	}
	if err := CheckUserID(k.UserID); err != nil {
		return err
	}
	if k.Role != "" && k.Role != tenancy.RoleTenant {
		return fmt.Errorf("a hub key cannot have the role %q", clip(string(k.Role)))
	}
	if len(k.Name) > tenancy.MaxKeyName || !readable(k.Name) {
		return fmt.Errorf("the name is longer than %d bytes or has unprintable characters", tenancy.MaxKeyName)
	}
	if kind := tenancy.KeyKind(k.Environment); kind != tenancy.KeyLive && kind != tenancy.KeyTest {
		return fmt.Errorf("unknown environment %q", clip(k.Environment))
	}
	if k.SecretSHA256 == (tenancy.SecretHash{}) {
		return errors.New("secret_sha256 is missing")
	}
	if _, err := tenancy.PermissionSetOf(k.AllowedFunctions); err != nil {
		return err
	}
	for _, at := range []int64{unixMs(&k.CreatedAt), unixMs(k.ExpiresAt), unixMs(k.RevokedAt)} {
		if at < 0 {
			return errors.New("a time is before 1970")
		}
	}
	return nil
}

// decodeJSON parses exactly one JSON value, after an optional byte order mark. Unknown fields are ignored.
func decodeJSON(data []byte, into any) error {
	decoder := json.NewDecoder(bytes.NewReader(bytes.TrimPrefix(data, []byte("\xef\xbb\xbf"))))
	if err := decoder.Decode(into); err != nil {
		if errors.Is(err, io.EOF) {
			return errors.New("the body is empty")
		}
		return err
	}
	if _, err := decoder.Token(); !errors.Is(err, io.EOF) {
		return errors.New("there is more data after the JSON value")
	}
	return nil
}

// decodeUsers and decodeKeys parse a page. Invalid rows go into Refused.
func decodeUsers(data []byte) (Page[User], error) {
	var page usersPage
	if err := decodeJSON(data, &page); err != nil {
		return Page[User]{}, err
	}
	return decodeRows(page.Users, page.Next, "users", decodeUser, (*User).check, func(u *User) string { return u.UserID })
}

func decodeKeys(data []byte) (Page[Key], error) {
	var page keysPage
	if err := decodeJSON(data, &page); err != nil {
		return Page[Key]{}, err
	}
	return decodeRows(page.Keys, page.Next, "keys", func(data []byte, k *Key) error { return decodeJSON(data, k) }, (*Key).check,
		func(k *Key) string { return k.KeyID })
}

func decodeRows[Row any](raw rawRows, next *Cursor, name string, decode func([]byte, *Row) error, check func(*Row) error,
	id func(*Row) string) (Page[Row], error) {
	if raw == nil {
		return Page[Row]{}, fmt.Errorf("the list %q is missing", name)
	}
	if next == nil {
		return Page[Row]{}, errors.New(`"next" is missing`)
	}
	if err := checkCursor(*next); err != nil {
		return Page[Row]{}, err
	}
	page := Page[Row]{Next: *next}
	for _, data := range raw {
		var row Row
		err := decode(data, &row)
		if err == nil {
			err = check(&row)
		}
		if err != nil {
			page.Refused = append(page.Refused, RowError{ID: clip(id(&row)), Err: err})
			continue
		}
		page.Rows = append(page.Rows, row)
	}
	return page, nil
}

// readable reports whether a text is valid UTF-8 and printable.
func readable(text string) bool {
	if !utf8.ValidString(text) {
		return false
	}
	for _, r := range text {
		if !unicode.IsPrint(r) {
			return false
		}
	}
	return true
}

// clip shortens a text of the hub and replaces unprintable characters.
func clip(text string) string {
	if len(text) > maxMessage {
		text = text[:maxMessage] + "…"
	}
	kept := make([]rune, 0, len(text))
	for _, r := range text {
		if !unicode.IsPrint(r) {
			r = '·'
		}
		kept = append(kept, r)
	}
	return string(kept)
}
