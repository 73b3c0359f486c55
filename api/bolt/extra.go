package bolt

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/hivellm/nexus/graph/value"
)

// extra is the map with a request's options. Options of later versions are ignored, as the protocol wants it.
type extra struct {
	options *value.Map
	err     error // of the first option of a wrong kind
}

func extraOf(v value.Value) extra {
	switch v.Kind() {
	case value.KindMap:
		return extra{options: v.Map()}
	case value.KindNull:
		return extra{}
	}
	return extra{err: broken(codeInvalid, "The options of a request must be a map, not %s", v.Kind())}
}

// option returns an option that has the kind, or ok = false.
func (e *extra) option(name string, kind value.Kind) (v value.Value, ok bool) {
	v, ok = e.options.Lookup(name)
	if !ok || v.IsNull() {
		return v, false
	}
	if v.Kind() != kind {
		if e.err == nil {
			e.err = broken(codeInvalid, "The option %s must be %s, not %s", name, kind, v.Kind())
		}
		return v, false
	}
	return v, true
}

func (e *extra) text(name string) string {
	if v, ok := e.option(name, value.KindString); ok {
		return v.Str()
	}
	return ""
}

func (e *extra) int(name string, otherwise int64) int64 {
	if v, ok := e.option(name, value.KindInt); ok {
		return v.Int()
	}
	return otherwise
}

// texts returns nil only if the option is missing or wrong.
func (e *extra) texts(name string) []string {
	list, ok := e.option(name, value.KindList)
	if !ok {
		return nil
	}
	texts := []string{}
	for _, item := range list.List() {
		if item.Kind() != value.KindString {
			e.err = broken(codeInvalid, "The option %s must be a list of strings", name)
			return nil
		}
		texts = append(texts, item.Str())
	}
	return texts
}

// statementOptions are the options of BEGIN and of a RUN outside of a transaction.
type statementOptions struct {
	bookmarks []string
	timeout   time.Duration
	metadata  *value.Map
	readOnly  bool
	database  string
	filter    notificationFilter
}

const (
	// maxMetadataBytes bounds tx_metadata, which a transaction keeps and each of its statements takes to the leader.
	maxMetadataBytes = 64 << 10
	// maxDatabaseBytes bounds the option db, which a result keeps even if USE names another database.
	maxDatabaseBytes = 1 << 10
	maxTimeoutMs     = math.MaxInt64 / int64(time.Millisecond)
)

func statementOptionsOf(v value.Value) (statementOptions, error) {
	e := extraOf(v)
	if e.options.Len() == 0 { // as for each statement within a transaction
		return statementOptions{}, e.err
	}
	o := statementOptions{
		bookmarks: e.texts("bookmarks"), database: strings.ToLower(e.text("db")), readOnly: e.text("mode") == "r",
		timeout: time.Duration(min(max(0, e.int("tx_timeout", 0)), maxTimeoutMs)) * time.Millisecond, filter: notificationFilterOf(&e),
	}
	if m, ok := e.option("tx_metadata", value.KindMap); ok {
		if m.Spread() > maxMetadataBytes {
			return o, &failure{codeInvalid, fmt.Sprintf("The option tx_metadata may take at most %d KiB: send larger values as parameters", maxMetadataBytes>>10)}
		}
		o.metadata = m.Map()
	}
	if len(o.database) > maxDatabaseBytes {
		return o, &failure{codeInvalid, "The option db is too long to name a database"}
	}
	if e.err == nil && e.text("imp_user") != "" {
		return o, &failure{"Neo.ClientError.Security.Forbidden", "Impersonation is not supported: use a key of the other user"}
	}
	return o, e.err
}

// repeatedOptions remembers the options of a RUN. If the next one has the same bytes, it has the same map.
type repeatedOptions struct {
	from    *value.Map
	options statementOptions
}

func (r *repeatedOptions) of(v value.Value) (statementOptions, error) {
	if v.Kind() == value.KindMap && v.Map() == r.from {
		return r.options, nil
	}
	options, err := statementOptionsOf(v)
	*r = repeatedOptions{}
	if err == nil && v.Kind() == value.KindMap && v.Spread() <= maxRepeatedBytes {
		*r = repeatedOptions{v.Map(), options}
	}
	return options, err
}

// maxRepeatedBytes bounds the options that an idle session keeps.
const maxRepeatedBytes = 2 << 10
