package health

import (
	"encoding/base64"
	"fmt"
	"math"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/running"
)

const cursorFormat = "%s %d %g %d"

// cursor is where a page begins, and the end of the window that its recent figures cover.
type cursor struct {
	after position
	end   time.Time
}

func (c cursor) encode(o order) string {
	return base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, cursorFormat, o.name, c.end.UnixMilli(), c.after.value, c.after.tenant))
}

// parseCursor decodes the parameter after; "" is the first page.
func parseCursor(text string, o order, now time.Time) (cursor, error) {
	c := cursor{after: beforeAll, end: time.UnixMilli(now.UnixMilli())}
	if text == "" {
		return c, nil
	}
	var name string
	var endMs int64
	decoded, err := base64.RawURLEncoding.DecodeString(text)
	if err == nil {
		_, err = fmt.Sscanf(string(decoded), cursorFormat, &name, &endMs, &c.after.value, &c.after.tenant)
	}
	switch end := time.UnixMilli(endMs); {
	case err != nil || name != o.name || math.IsNaN(c.after.value):
		return c, apierror.New(apierror.BadRequest, `"after" must be the "next" of a page with the same "sort"`)
	case o.windowed && now.Sub(end).Abs() > running.RecentMaxAge:
		return c, apierror.New(apierror.BadRequest, "The pages of a listing by %s must be read within %.0f seconds: start again, with a higher limit",
			o.name, running.RecentMaxAge.Seconds())
	case o.windowed:
		c.end = end
	}
	return c, nil
}
