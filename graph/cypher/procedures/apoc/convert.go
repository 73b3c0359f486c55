package apoc

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func convertFunctions() []*fn.Function {
	v := may("value", fn.Any)
	path := or("path", fn.Text, value.String(""))
	node := need("node", fn.Node)
	key := need("key", fn.Text)
	options := opt("pathOptions", fn.List)
	return []*fn.Function{
		reads(define("apoc.convert.toJson", "the value as JSON. Nodes and relationships become maps with `id`, `type` and `properties`", fn.Text, toJSON, v)),
		reads(define("apoc.convert.toSortedJsonMap", "a map or the properties of a node as JSON, sorted by key", fn.Text, toSortedJSON, need("value", holder), or("ignoreCase", fn.Boolean, value.Bool(true)))),
		define("apoc.convert.fromJsonMap", "the map in a JSON text, or what `path` finds in it, such as `'$.a[0].b'`. Keys need no quotes; single quotes and comments are read too", fn.Map, fromJSON(fn.Map), need("map", fn.Text), path, options),
		define("apoc.convert.fromJsonList", "the list in a JSON text, or what `path` finds in it", fn.List, fromJSON(fn.List), need("list", fn.Text), path, options),
		define("apoc.json.path", "what `path` finds in a JSON text. It can have keys, indexes, `*` and `..`, but no filters. `pathOptions` can have `ALWAYS_RETURN_LIST`, "+
			"`AS_PATH_LIST`, `DEFAULT_PATH_LEAF_TO_NULL` and `SUPPRESS_EXCEPTIONS`; the last two are the default",
			fn.Any, fromJSON(fn.Any), need("json", fn.Text), or("path", fn.Text, value.String("$")), options),
		reads(define("apoc.convert.getJsonProperty", "the value of a property that is a JSON text", fn.Any, jsonProperty(fn.Any), node, key, path, options)),
		reads(define("apoc.convert.getJsonPropertyMap", "the map in a property that is a JSON text", fn.Map, jsonProperty(fn.Map), node, key, path, options)),
		reads(define("apoc.text.toCypher", "a value as an expression or a pattern. `config` can have the lists `keepKeys`, `skipKeys`, "+
			"`keepValues` and `skipValues`, and the variables `node`, `start`, `relationship` and `end`", fn.Text, toCypher, v, or("config", fn.Map, noEntries))),
		reads(define("apoc.convert.toMap", "a map, or the properties of a node or relationship", fn.Map, toMap, v)),
		define("apoc.convert.toList", "a list, or a list of the value", fn.List, toList, v),
		define("apoc.convert.toSet", "a list without its duplicates, or a list of the value", fn.List, func(c *fn.Context, args []value.Value) (value.Value, error) {
			list, err := toList(c, args)
			if err != nil || list.IsNull() {
				return list, err
			}
			return toSet(c, []value.Value{list})
		}, v),
		define("apoc.convert.toNode", "the value if it is a node, else `null`", fn.Node, only(fn.Node), v),
		define("apoc.convert.toRelationship", "the value if it is a relationship, else `null`", fn.Relationship, only(fn.Relationship), v),
		define("apoc.convert.toNodeList", "the value if it is a list, or a list of the value", fn.List, toList, v),
		define("apoc.convert.toRelationshipList", "the value if it is a list, or a list of the value", fn.List, toList, v),
		same("apoc.convert.toString", "the same as `toStringOrNull()`", "toStringOrNull", v),
		same("apoc.convert.toInteger", "the same as `toIntegerOrNull()`", "toIntegerOrNull", v),
		same("apoc.convert.toFloat", "the same as `toFloatOrNull()`", "toFloatOrNull", v),
		same("apoc.convert.toBoolean", "the same as `toBooleanOrNull()`", "toBooleanOrNull", v),
		same("apoc.convert.toStringList", "the same as `toStringList()`", "toStringList", need("list", fn.List)),
		same("apoc.convert.toIntList", "the same as `toIntegerList()`", "toIntegerList", need("list", fn.List)),
		same("apoc.convert.toBooleanList", "the same as `toBooleanList()`", "toBooleanList", need("list", fn.List)),
	}
}

func toJSON(c *fn.Context, args []value.Value) (value.Value, error) {
	text, err := jsonOf(c, args[0])
	return value.String(text), err
}

func toSortedJSON(c *fn.Context, args []value.Value) (value.Value, error) {
	properties, err := fn.PropertiesOf(c, args[0])
	if err != nil {
		return value.Null, err
	}
	w := jsonWriter{context: c, fold: args[1].Bool()}
	err = w.entries(properties)
	return value.String(string(w.out)), err
}

// fromJSON returns the body of a function that reads a JSON text and expects some types.
func fromJSON(want fn.Types) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		if strings.TrimSpace(args[0].Str()) == "" {
			return value.Null, nil
		}
		if err := c.Charge(jsonBytes * len(args[0].Str())); err != nil {
			return value.Null, err
		}
		v, err := parseJSON(c, args[0].Str())
		if errors.Is(err, value.ErrJSON) {
			return value.Null, invalid("%v", err.Error())
		}
		if err != nil {
			return value.Null, err
		}
		if args[1].Str() != "" {
			if v, err = followJSON(c, v, args[1].Str(), itemAt(args, 2)); err != nil {
				return value.Null, err
			}
		}
		asList := func(option value.Value) bool {
			return option.Kind() == value.KindString && option.Str() == "ALWAYS_RETURN_LIST"
		}
		if options := itemAt(args, 2); !want.Has(value.KindList) && v.Kind() == value.KindList && !options.IsNull() && slices.ContainsFunc(options.List(), asList) {
			return value.Null, invalid("It's not possible to use ALWAYS_RETURN_LIST option because the conversion should return a Map")
		}
		if !v.IsNull() && !want.Has(v.Kind()) {
			return value.Null, invalid("the JSON text must be %s, found %s", want.String(), v.Kind())
		}
		return v, nil
	}
}

// parseJSON reads JSON, or failing that what APOC takes for it.
func parseJSON(c *fn.Context, text string) (value.Value, error) {
	pause := func() error { return c.Charge(0) }
	v, err := value.FromLenientJSON([]byte(text), pause)
	if !errors.Is(err, value.ErrJSON) {
		return v, err
	}
	strict, failed := strictJSON(c, text)
	if failed != nil || strict == text {
		return value.Null, cmp.Or(failed, err)
	}
	if err := c.Charge(jsonBytes * len(strict)); err != nil {
		return value.Null, err
	}
	return value.FromLenientJSON([]byte(strict), pause)
}

// jsonBytes is the estimated size of a value for each byte of its text.
const jsonBytes = 16

func jsonProperty(want fn.Types) fn.Body {
	read := fromJSON(want)
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		text, err := anyProperty(c, args[:2])
		if err != nil || text.IsNull() {
			return value.Null, err
		}
		if text.Kind() != value.KindString {
			return value.Null, invalid("the property must be a JSON text, found %s", text.Kind())
		}
		return read(c, []value.Value{text, args[2], args[3]})
	}
}

func toMap(c *fn.Context, args []value.Value) (value.Value, error) {
	if !holder.Has(args[0].Kind()) {
		return value.Null, nil
	}
	m, err := fn.PropertiesOf(c, args[0])
	return value.MapOf(m), err
}

func toList(_ *fn.Context, args []value.Value) (value.Value, error) {
	if args[0].IsNull() || args[0].Kind() == value.KindList {
		return args[0], nil
	}
	return value.List([]value.Value{args[0]}), nil
}

func only(types fn.Types) fn.Body {
	return func(_ *fn.Context, args []value.Value) (value.Value, error) {
		if !types.Has(args[0].Kind()) {
			return value.Null, nil
		}
		return args[0], nil
	}
}
