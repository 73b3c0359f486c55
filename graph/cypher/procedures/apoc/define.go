package apoc

import (
	"fmt"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// param is a parameter of a function, and what becomes of null.
type param struct {
	fn.Param
	optional bool
	// takesNull: the function handles null. Otherwise null means the default, or a null result if there is none.
	takesNull bool
	otherwise value.Value
	// strict: the default stands only for an argument that is left out, and null gives a null result.
	strict bool
	// refusesNull: null is an error. A null result would erase the property that the function is to change.
	refusesNull bool
	// forNull is the result if the argument is null.
	forNull value.Value
}

// need is a required parameter. If it is null, so is the result.
func need(name string, types fn.Types) param { return param{Param: fn.Param{Name: name, Types: types}} }

// must is a required parameter that says how to change an earlier one, and may not be null.
func must(name string, types fn.Types) param {
	return param{Param: fn.Param{Name: name, Types: types}, refusesNull: true}
}

// may is a required parameter that may be null.
func may(name string, types fn.Types) param {
	return param{Param: fn.Param{Name: name, Types: types}, takesNull: true}
}

// fill is a required parameter with a value that stands for null.
func fill(name string, types fn.Types, otherwise value.Value) param {
	return param{Param: fn.Param{Name: name, Types: types}, otherwise: otherwise}
}

// or is an optional parameter with its default.
func or(name string, types fn.Types, otherwise value.Value) param {
	return param{Param: fn.Param{Name: name, Types: types}, optional: true, otherwise: otherwise}
}

// strictly makes null give a null result, although the parameter has a default.
func strictly(p param) param {
	p.strict = true
	return p
}

// giving names APOC's result if a required parameter is null.
func giving(result value.Value, p param) param {
	p.forNull = result
	return p
}

// opt is an optional parameter that may be null.
func opt(name string, types fn.Types) param {
	return param{Param: fn.Param{Name: name, Types: types}, optional: true, takesNull: true}
}

// define returns a function. Its body gets a value for every parameter. Inlined, its closures would be compiled again
// for each of several hundred functions.
//
//go:noinline
func define(name, description string, result fn.Types, run fn.Body, params ...param) *fn.Function {
	f := fn.Function{Name: name, Description: description, Result: result, MaxArgs: len(params), TakesNull: true}
	for _, p := range params {
		f.Params = append(f.Params, p.Param)
		if !p.optional {
			f.MinArgs++
		}
	}
	return fn.New(f, func(c *fn.Context, args []value.Value) (value.Value, error) {
		all := make([]value.Value, len(params))
		copy(all, args)
		for i, p := range params {
			switch {
			case !all[i].IsNull() || p.takesNull:
			case p.refusesNull:
				return value.Null, invalid("`%s` of %s() must not be null", p.Name, name)
			case p.otherwise.IsNull() || p.strict && i < len(args):
				return p.forNull, nil
			default:
				all[i] = p.otherwise
			}
		}
		return run(c, all)
	})
}

// reads marks a function that reads the graph.
func reads(f *fn.Function) *fn.Function {
	f.Reads = true
	return f
}

// volatile marks a function that may return something else the next time.
func volatile(f *fn.Function) *fn.Function {
	f.Volatile = true
	return f
}

// maxShown is how much of a text an error shows.
const maxShown = 100

// invalid is the error for an argument with a value that the function cannot use.
func invalid(format string, args ...any) error {
	for i, arg := range args {
		if text, ok := arg.(string); ok && len(text) > maxShown {
			args[i] = strings.ToValidUTF8(text[:maxShown], "") + "…"
		}
	}
	return &fn.Error{Type: fn.ArgumentError, Detail: fn.InvalidArgumentValue, Message: fmt.Sprintf(format, args...)}
}

// rejected is the error of a failed validation. Bolt reports its message as the cause of the failure, which programs compare whole.
func rejected(message string) error {
	return &fn.Error{Type: fn.ArgumentError, Detail: "ValidationFailed", Message: message}
}

// when is a conditional expression. Both alternatives are evaluated.
func when[T any](condition bool, then, otherwise T) T {
	if condition {
		return then
	}
	return otherwise
}
