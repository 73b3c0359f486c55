package fn

import (
	"errors"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/value"
)

// temporalKind is a temporal type and the name of its functions.
type temporalKind struct {
	name string
	kind value.Kind
}

var temporalKinds = []temporalKind{
	{"date", value.KindDate}, {"localtime", value.KindLocalTime}, {"time", value.KindTime},
	{"localdatetime", value.KindLocalDateTime}, {"datetime", value.KindDateTime},
}

// temporalFunctions returns, for each type, its constructor and the three functions that read a clock, and the
// functions for Unix time.
func temporalFunctions() []*Function {
	var all []*Function
	for _, k := range temporalKinds {
		input := params(Param{"value", Text | Map | Temporal}, Param{"pattern", Text})
		all = append(all,
			define(k.name, k.types(), input, k.construct, optional(2)),
			k.clock("transaction", func(c *Context) value.Instant { return c.Clock.Transaction }),
			k.clock("statement", func(c *Context) value.Instant { return c.Clock.Statement }),
			k.clock("realtime", (*Context).realtime, volatile))
	}
	seconds := params(Param{"seconds", Integer}, Param{"nanoseconds", Integer})
	return append(all,
		define("datetime.fromepoch", DateTime, seconds, fromEpoch),
		define("datetime.fromepochmillis", DateTime, params(Param{"milliseconds", Integer}), fromEpochMillis),
		define("timestamp", Integer, nil, timestamp))
}

func (k temporalKind) types() Types { return 1 << k.kind }

// construct creates a temporal value from a text, a map or another temporal value, or from the time of the statement if
// there is no argument.
func (k temporalKind) construct(c *Context, args []value.Value) (value.Value, error) {
	if len(args) == 0 {
		return temporal(value.Now(k.kind, c.Clock.Statement, ""))
	}
	if len(args) == 2 {
		return byPattern(c, k.kind, args[0], args[1].Str())
	}
	if args[0].Kind() == value.KindMap && args[0].Map().Len() > 1 && k.ignoresZone(args[0].Map()) {
		return value.Null, fault(TypeError, InvalidArgumentValue, "%s() takes a timezone only without other components", k.name)
	}
	return temporalFrom(args[0])(value.MakeTemporal(k.kind, args[0], c.Clock.Statement))
}

// patternByteBytes is the estimated memory for compiling and applying one byte of a pattern.
const patternByteBytes = 1 << 10

// byPattern reads a temporal value or a duration from a text.
func byPattern(c *Context, kind value.Kind, text value.Value, pattern string) (value.Value, error) {
	if text.Kind() != value.KindString {
		return value.Null, fault(TypeError, InvalidArgumentValue, "a pattern can only read a STRING, found %s", text.Kind())
	}
	if err := c.Charge(patternByteBytes * min(len(pattern), maxDatePatternBytes)); err != nil {
		return value.Null, err
	}
	return temporalFrom(text)(parseByPattern(kind, text.Str(), pattern))
}

// temporalFrom is temporal for a constructor. Neo4j has a code of its own for a text that it cannot read.
func temporalFrom(argument value.Value) func(value.Value, error) (value.Value, error) {
	return func(v value.Value, err error) (value.Value, error) {
		if err != nil && argument.Kind() == value.KindString && !errors.As(err, new(interface{ WellFormed() })) {
			return value.Null, &Error{Type: ArgumentError, Detail: InvalidArgumentValue, Message: err.Error(), Condition: apierror.ConditionUnreadableText}
		}
		return temporal(v, err)
	}
}

// clock defines a function that reads one of the clocks, in UTC or in the time zone given as its argument.
func (k temporalKind) clock(name string, read func(*Context) value.Instant, options ...option) *Function {
	run := func(c *Context, args []value.Value) (value.Value, error) {
		zone, err := zoneName(args)
		if err != nil {
			return value.Null, err
		}
		return temporal(value.Now(k.kind, read(c), zone))
	}
	zone := params(Param{"timezone", Text | Map})
	return define(k.name+"."+name, k.types(), zone, run, append(options, optional(1))...)
}

// zoneName returns the time zone from a text or a map with the single key timezone.
func zoneName(args []value.Value) (string, error) {
	switch {
	case len(args) == 0:
		return "", nil
	case args[0].Kind() == value.KindString:
		return args[0].Str(), nil
	}
	if m := args[0].Map(); m.Len() == 1 {
		if key, zone := m.At(0); strings.EqualFold(key, "timezone") && zone.Kind() == value.KindString {
			return zone.Str(), nil
		}
	}
	return "", fault(ArgumentError, InvalidArgumentValue, "expected the name of a time zone, or {timezone: name}")
}

// temporal converts an error of a temporal value into an *Error.
func temporal(v value.Value, err error) (value.Value, error) {
	if err != nil {
		return value.Null, fault(ArgumentError, InvalidArgumentValue, "%v", err)
	}
	return v, nil
}

func fromEpoch(_ *Context, args []value.Value) (value.Value, error) {
	return temporal(value.DateTimeFromEpoch(args[0].Int(), args[1].Int()))
}

func fromEpochMillis(_ *Context, args []value.Value) (value.Value, error) {
	return temporal(value.DateTimeFromEpochMillis(args[0].Int()))
}

func timestamp(c *Context, _ []value.Value) (value.Value, error) {
	now := c.Clock.Statement
	return value.Int(now.EpochSeconds*1000 + int64(now.Nano)/1_000_000), nil
}

// truncateFunctions returns date.truncate() and the same for the other types.
func truncateFunctions() []*Function {
	var all []*Function
	for _, k := range temporalKinds {
		input := params(Param{"unit", Text}, Param{"value", Temporal}, Param{"components", Map})
		all = append(all, define(k.name+".truncate", k.types(), input, k.truncate, optional(2), takesNull))
	}
	return all
}

// truncate truncates a value, by default the time of the statement, to a unit and then sets components.
func (k temporalKind) truncate(c *Context, args []value.Value) (value.Value, error) {
	if args[0].IsNull() {
		return value.Null, nil
	}
	unit := args[0].Str()
	if len(args) == 1 {
		now, err := value.Now(k.kind, c.Clock.Statement, "")
		if err != nil {
			return temporal(now, err)
		}
		return temporal(value.Truncate(k.kind, unit, now, nil))
	}
	var components *value.Map
	if len(args) == 3 && !args[2].IsNull() {
		components = args[2].Map()
	}
	if k.kind == value.KindTime && (Time | LocalTime).Has(args[1].Kind()) {
		var err error
		if components, err = withCurrentOffset(c, components); err != nil {
			return value.Null, err
		}
	}
	if k.ignoresZone(components) {
		return value.Null, fault(TypeError, InvalidArgumentValue, "%s.truncate() takes no timezone: convert the value with datetime() first", k.name)
	}
	return temporal(value.Truncate(k.kind, unit, args[1], components))
}

// withCurrentOffset replaces the time zone among components by its offset at the time of the statement.
func withCurrentOffset(c *Context, components *value.Map) (*value.Map, error) {
	if err := c.Charge(components.Len() * grownBytes); err != nil {
		return nil, err
	}
	var replaced value.MapBuilder
	for i := range components.Len() {
		key, v := components.At(i)
		if strings.EqualFold(key, "timezone") && v.Kind() == value.KindString && v.Str() != "" {
			now, err := temporal(value.Now(value.KindTime, c.Clock.Statement, v.Str()))
			if err != nil {
				return nil, err
			}
			v, _ = value.Component(now, "offset")
		}
		replaced.Set(key, v)
	}
	return replaced.Map(), nil
}

// ignoresZone reports whether some components have a time zone, although the kind has none.
func (k temporalKind) ignoresZone(components *value.Map) bool {
	for i := range components.Len() {
		if key, _ := components.At(i); strings.EqualFold(key, "timezone") {
			return k.types()&(Time|DateTime) == 0
		}
	}
	return false
}
