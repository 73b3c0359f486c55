package fn

import "github.com/hivellm/nexus/graph/value"

func durationFunctions() []*Function {
	between := func(name string, f func(a, b value.Value) (value.Value, error)) *Function {
		two := params(Param{"from", Temporal}, Param{"to", Temporal})
		return define(name, Duration, two, func(_ *Context, args []value.Value) (value.Value, error) {
			return temporal(f(args[0], args[1]))
		})
	}
	return []*Function{
		define("duration", Duration, params(Param{"value", Text | Map | Duration}, Param{"pattern", Text}), makeDuration, optional(1)),
		between("duration.between", value.DurationBetween),
		between("duration.inMonths", value.DurationInMonths),
		between("duration.inDays", value.DurationInDays),
		between("duration.inSeconds", value.DurationInSeconds),
	}
}

func makeDuration(c *Context, args []value.Value) (value.Value, error) {
	if len(args) == 2 {
		return byPattern(c, value.KindDuration, args[0], args[1].Str())
	}
	return temporalFrom(args[0])(value.MakeDuration(args[0]))
}
