package bolt

import (
	"slices"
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

func (e *extra) texts(name string) []string {
	list, ok := e.option(name, value.KindList)
	if !ok {
		return nil
	}
	var texts []string
	for _, item := range list.List() {
		if item.Kind() != value.KindString {
			e.err = broken(codeInvalid, "The option %s must be a list of texts", name)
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
	wishes    *preferences
}

func statementOptionsOf(v value.Value) (statementOptions, error) {
	e := extraOf(v)
	if e.options.Len() == 0 { // as for each statement within a transaction
		return statementOptions{}, e.err
	}
	o := statementOptions{
		bookmarks: e.texts("bookmarks"), database: strings.ToLower(e.text("db")), readOnly: e.text("mode") == "r",
		timeout: time.Duration(max(0, e.int("tx_timeout", 0))) * time.Millisecond, wishes: preferencesOf(&e),
	}
	if m, ok := e.option("tx_metadata", value.KindMap); ok {
		o.metadata = m.Map()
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
	if *r = (repeatedOptions{}); err == nil && v.Kind() == value.KindMap && v.Spread() <= maxRepeatedBytes {
		*r = repeatedOptions{v.Map(), options}
	}
	return options, err
}

// maxRepeatedBytes bounds the options that an idle session keeps.
const maxRepeatedBytes = 2 << 10

// preferencesOf returns nil if the request has none.
func preferencesOf(e *extra) *preferences {
	disabled := append(e.texts("notifications_disabled_categories"), e.texts("notifications_disabled_classifications")...)
	severity := e.text("notifications_minimum_severity")
	if severity == "" && len(disabled) == 0 {
		return nil
	}
	return &preferences{severity: severity, disabled: slices.Contains(disabled, "GENERIC")}
}
