package cypher

import (
	"strings"
	"time"
	"unique"

	"github.com/cespare/xxhash/v2"

	"github.com/hivellm/nexus/graph/cypher/parse"
)

// maxShapeBytes bounds the text of a Shape.
const maxShapeBytes = 1 << 10

// Shape is the text of a query without its literals and comments. Equal shapes share their memory, and compare quickly.
// The zero Shape has no text.
type Shape struct{ handle unique.Handle[shapeText] }

type shapeText struct {
	text string
	// whole is the hash of a text that was cut, and otherwise 0.
	whole uint64
}

// Text returns the text, which ends with … if it was longer than 1 KiB. whole tells such texts apart.
func (s Shape) Text() (text string, whole uint64) {
	if s == (Shape{}) {
		return "", 0
	}
	return s.handle.Value().text, s.handle.Value().whole
}

// Shape returns the shape of the query.
func (q *Query) Shape() Shape {
	q.shapeOnce.Do(func() {
		const cut = "…"
		masked := parse.Mask(q.Text())
		s := shapeText{}
		if len(masked) <= maxShapeBytes {
			s.text = string(masked)
		} else {
			s = shapeText{strings.ToValidUTF8(string(masked[:maxShapeBytes-len(cut)]), "") + cut, xxhash.Sum64(masked)}
		}
		q.shape = Shape{unique.Make(s)}
	})
	return q.shape
}

// TakeCompileTime returns the time that parsing and planning the query have taken since the last call.
func (q *Query) TakeCompileTime() (spent time.Duration) {
	if q.parseTime.Load() != 0 {
		spent = time.Duration(q.parseTime.Swap(0))
	}
	if q.instance != nil {
		spent += q.instance.template.plans.TakePlanningTime()
	}
	return spent + q.plans.TakePlanningTime()
}

// MissingIndex returns the statement that creates the index which a notification recommends, or "".
func (n Notification) MissingIndex() string {
	if n.Code != missingIndexCode {
		return ""
	}
	return strings.TrimPrefix(n.Description, missingIndexAdvice)
}

const missingIndexCode, missingIndexAdvice = "MISSING_INDEX", "If it runs often, create one: "
