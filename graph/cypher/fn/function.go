package fn

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// Variadic as MaxArgs allows any number of arguments; the last Param repeats.
const Variadic = -1

// Function is a scalar function.
type Function struct {
	// Name is the name as Cypher writes it, with its namespace: "date.truncate". Names are not case-sensitive.
	Name string
	// MinArgs and MaxArgs limit the number of arguments; MaxArgs may be Variadic.
	MinArgs, MaxArgs int
	// Params are the parameters in order. Their types are checked at compile time, unless TypesAtRuntime is set.
	Params []Param
	// Result is the set of kinds that a non-null result may have.
	Result Types
	// Description says in a few words what the function returns. Cypher's own functions have theirs in
	// package show.
	Description string
	// Volatile: two calls with equal arguments in the same statement may return different results.
	Volatile bool
	// TypesAtRuntime: an argument of a wrong type is not converted, and is a runtime error even if the binder could find it.
	TypesAtRuntime bool
	// TakesNull: the body handles null arguments. Otherwise a null argument makes the result null.
	TakesNull bool
	// takesSingles: at run time, a single value is converted to a list of one.
	takesSingles bool
	// nullForOtherTypes: at run time, an argument of a wrong type makes the result null.
	nullForOtherTypes bool
	// Reads: the function reads the graph (Context.Graph).
	Reads bool
	// Projections: the function uses Context.Projections.
	Projections bool
	// Eval calls the function. It neither keeps nor changes args, and len(args) must satisfy Accepts. Errors are
	// *Error, or come from the budget.
	Eval func(c *Context, args []value.Value) (value.Value, error)
}

// Accepts reports whether the function can be called with n arguments.
func (f *Function) Accepts(n int) bool {
	return n >= f.MinArgs && (f.MaxArgs == Variadic || n <= f.MaxArgs)
}

// Param returns the parameter for argument i; the last one repeats in a variadic function.
func (f *Function) Param(i int) Param { return f.Params[min(i, len(f.Params)-1)] }

// Lookup finds a scalar function by name, in any case.
func Lookup(name string) (*Function, bool) {
	f, ok := functions[strings.ToLower(name)]
	return f, ok
}

// Functions returns all scalar functions, sorted by name. The caller may change the slice, but not the functions.
func Functions() []*Function { return append([]*Function(nil), sortedFunctions...) }

// Body computes the result of a function from arguments of the right types.
type Body func(c *Context, args []value.Value) (value.Value, error)

// option configures a function that is being defined.
type option func(*Function)

func volatile(f *Function)          { f.Volatile = true }
func typesAtRuntime(f *Function)    { f.TypesAtRuntime = true }
func takesNull(f *Function)         { f.TakesNull = true }
func takesSingles(f *Function)      { f.takesSingles = true }
func nullForOtherTypes(f *Function) { f.nullForOtherTypes = true }
func reads(f *Function)             { f.Reads = true }
func variadic(f *Function)          { f.MaxArgs = Variadic }

// optional makes the last n parameters optional.
func optional(n int) option { return func(f *Function) { f.MinArgs -= n } }

// define is New for the tables of this package.
func define(name string, result Types, params []Param, run Body, options ...option) *Function {
	f := Function{Name: name, MinArgs: len(params), MaxArgs: len(params), Params: params, Result: result}
	for _, o := range options {
		o(&f)
	}
	return New(f, run)
}

// New returns a function with everything but Eval as in f. Its Eval handles null, and converts and checks the
// arguments, before it runs the body.
func New(f Function, run Body) *Function {
	f.Eval = func(c *Context, args []value.Value) (value.Value, error) {
		for i, v := range args {
			if v.IsNull() {
				if f.TakesNull {
					continue
				}
				return value.Null, nil
			}
			if p := f.Param(i); !p.Types.Has(v.Kind()) {
				converted, err := c.Convert(v, p.Types)
				if err != nil {
					return value.Null, err
				}
				if f.takesSingles {
					converted = AsList(converted)
				}
				if f.nullForOtherTypes && !p.Types.Has(converted.Kind()) {
					return value.Null, nil
				}
				if f.TypesAtRuntime || !p.Types.Has(converted.Kind()) {
					return value.Null, wrongType(&f, p, v)
				}
				args = slices.Clone(args)
				args[i] = converted
			}
		}
		return run(c, args)
	}
	return &f
}

// alias returns the same function under another name.
func alias(f *Function, name string) *Function {
	twin := *f
	twin.Name = name
	return &twin
}

func params(p ...Param) []Param { return p }
