package apoc

import (
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func mapFunctions() []*fn.Function {
	m := need("map", fn.Map)
	none := fill("map", fn.Map, noEntries)
	keys := need("keys", fn.List)
	values := fill("values", fn.List, empty)
	key := must("key", fn.Text)
	delimiter := or("delimiter", fn.Text, value.String("."))
	fail := or("fail", fn.Boolean, value.Bool(true))
	config := or("config", fn.Map, noEntries)
	holders := need("values", fn.List)
	return []*fn.Function{
		define("apoc.map.fromPairs", "a map from `[[key, value], …]`", fn.Map, fromPairs, need("pairs", fn.List)),
		define("apoc.map.fromLists", "a map from a list of keys and one of values", fn.Map, fromLists, keys, values),
		define("apoc.map.fromValues", "a map from `[key, value, key, value, …]`", fn.Map, fromValues, need("values", fn.List)),
		define("apoc.map.merge", "the entries of both maps. The second one wins", fn.Map, mergeMaps, fill("first", fn.Map, noEntries), fill("second", fn.Map, noEntries)),
		define("apoc.map.mergeList", "the entries of all maps. The last one wins", fn.Map, mergeMapList, need("maps", fn.List)),
		define("apoc.map.setKey", "the map with another value for the key", fn.Map, setKey, none, may("key", fn.Text), may("value", fn.Any)),
		define("apoc.map.setEntry", "the map with another value for the key", fn.Map, setKey, none, may("key", fn.Text), may("value", fn.Any)),
		define("apoc.map.setPairs", "the map with the entries `[[key, value], …]`", fn.Map, setEntries(fromPairs), none, must("pairs", fn.List)),
		define("apoc.map.setLists", "the map with the keys and values of two lists", fn.Map, setEntries(fromLists), none, must("keys", fn.List), values),
		define("apoc.map.setValues", "the map with the entries `[key, value, key, value, …]`", fn.Map, setEntries(fromValues), none, must("pairs", fn.List)),
		define("apoc.map.removeKey", "the map without the key. With `{recursive: true}`, if the map has it, inner maps lack it too, and empty inner maps and lists are dropped", fn.Map, removeKey, m, may("key", fn.Text), config),
		define("apoc.map.removeKeys", "the map without the keys", fn.Map, removeKeys, m, must("keys", fn.List), config),
		define("apoc.map.clean", "the map without these keys, these values and `null`", fn.Map, clean, m, fill("keys", fn.List, empty), values),
		define("apoc.map.dropNullValues", "the map without entries that are `null`", fn.Map, dropNullValues, m),
		define("apoc.map.get", "the value of the key, or the default. If there is none, an error, or `null` without `fail`", fn.Any, getKey, m, may("key", fn.Text), opt("value", fn.Any), fail),
		define("apoc.map.mget", "the values of a list of keys, or their defaults. For a key with neither, an error, or `null` without `fail`", fn.List, getKeys, m, keys, or("values", fn.List, empty), fail),
		define("apoc.map.submap", "a map of the given keys, with defaults as for `apoc.map.mget()`", fn.Map, submap, m, keys, or("values", fn.List, empty), fail),
		define("apoc.map.values", "the values of the keys. Missing ones are left out, or `null` with `addNullsForMissing`", fn.List, mapValues,
			giving(empty, m), or("keys", fn.List, empty), or("addNullsForMissing", fn.Boolean, value.Bool(false))),
		define("apoc.map.sortedProperties", "the entries as `[key, value]`, sorted by key", fn.List, sortedProperties, m, or("ignoreCase", fn.Boolean, value.Bool(true))),
		define("apoc.map.flatten", "the map without inner maps: `{a: {b: 1}}` becomes `{'a.b': 1}`", fn.Map, flattenMap, m, delimiter),
		define("apoc.map.updateTree", "nested maps, each with the entries added that a list of `[value, map]` has for its value of the key", fn.Map, updateTree,
			need("tree", fn.Map), key, must("data", fn.List)),
		define("apoc.map.unflatten", "the reverse of `apoc.map.flatten()`", fn.Map, unflattenMap, m, delimiter),
		reads(define("apoc.map.groupBy", "a map from the value of the key to the node, relationship or map that has it", fn.Map, groupBy(false), holders, key)),
		reads(define("apoc.map.groupByMulti", "a map from each value of the key to a list of the nodes, relationships or maps that have it", fn.Map, groupBy(true), holders, key)),
	}
}

// paired collects a map from keys and values in turn, without those whose key is null.
func paired(c *fn.Context, count int, pair func(i int) (k, v value.Value)) (value.Value, error) {
	out := entries{context: c}
	for i := range count {
		k, v := pair(i)
		if k.IsNull() {
			if err := c.Poll(i); err != nil {
				return value.Null, err
			}
			continue
		}
		key, err := textOf(c, k)
		if err == nil {
			err = out.set(key, v)
		}
		if err != nil {
			return value.Null, err
		}
	}
	return out.value(), nil
}

func fromPairs(c *fn.Context, args []value.Value) (value.Value, error) {
	pairs := args[0].List()
	for _, pair := range pairs {
		if pair.Kind() != value.KindList {
			return value.Null, invalid("a pair must be a list of a key and a value")
		}
	}
	return paired(c, len(pairs), func(i int) (k, v value.Value) { return itemAt(pairs[i].List(), 0), itemAt(pairs[i].List(), 1) })
}

func fromLists(c *fn.Context, args []value.Value) (value.Value, error) {
	keys := args[0].List()
	values := args[1].List()
	if len(keys) != len(values) {
		return value.Null, invalid("there must be as many keys as values, found %d and %d", len(keys), len(values))
	}
	return paired(c, len(keys), func(i int) (k, v value.Value) { return keys[i], values[i] })
}

func fromValues(c *fn.Context, args []value.Value) (value.Value, error) {
	list := args[0].List()
	if len(list)%2 != 0 {
		return value.Null, invalid("there must be as many keys as values, found %d items", len(list))
	}
	return paired(c, len(list)/2, func(i int) (k, v value.Value) { return list[2*i], list[2*i+1] })
}

func mergeMaps(c *fn.Context, args []value.Value) (value.Value, error) {
	return mergeMapList(c, []value.Value{value.List(args)})
}

func mergeMapList(c *fn.Context, args []value.Value) (value.Value, error) {
	out := entries{context: c}
	for i, m := range args[0].List() {
		if err := c.Poll(i); err != nil {
			return value.Null, err
		}
		if m.IsNull() {
			continue
		}
		m, err := c.Convert(m, fn.Map)
		if err != nil {
			return value.Null, err
		}
		if m.Kind() != value.KindMap {
			return value.Null, invalid("expected a list of maps, found %s", m.Kind())
		}
		if err := out.setAll(m.Map()); err != nil {
			return value.Null, err
		}
	}
	return out.value(), nil
}

func setKey(c *fn.Context, args []value.Value) (value.Value, error) {
	if args[1].IsNull() {
		return args[0], nil
	}
	out := entries{context: c}
	if err := out.setAll(args[0].Map()); err != nil {
		return value.Null, err
	}
	err := out.set(args[1].Str(), args[2])
	return out.value(), err
}

// setEntries returns the body of a function that adds what another one makes.
func setEntries(made fn.Body) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		more, err := made(c, args[1:])
		if err != nil {
			return value.Null, err
		}
		return mergeMaps(c, []value.Value{args[0], more})
	}
}

func removeKey(c *fn.Context, args []value.Value) (value.Value, error) {
	if args[1].IsNull() {
		return args[0], nil
	}
	if _, found := args[0].Map().Lookup(args[1].Str()); !found {
		return args[0], nil
	}
	return removeKeys(c, []value.Value{args[0], value.List(args[1:2]), args[2]})
}

func removeKeys(c *fn.Context, args []value.Value) (value.Value, error) {
	gone, err := bagOf(c, args[1].List())
	if err != nil {
		return value.Null, err
	}
	kept, err := keepEntries(c, args[0].Map(), func(key string, _ value.Value) bool { return gone.count(value.String(key)) == 0 }, unchanged)
	if err != nil || !enabled(args[2], "recursive") {
		return kept, err
	}
	return withoutKeys(c, kept, gone)
}

// withoutKeys removes keys from a map, from the maps in it and from those in its lists. It drops those that are empty afterwards.
func withoutKeys(c *fn.Context, v value.Value, gone *bag) (value.Value, error) {
	isEmptyMap := func(v value.Value) bool { return v.Kind() == value.KindMap && v.Map().Len() == 0 }
	switch v.Kind() {
	case value.KindMap:
		changed, err := keepEntries(c, v.Map(), func(key string, _ value.Value) bool { return gone.count(value.String(key)) == 0 },
			func(v value.Value) (value.Value, error) { return withoutKeys(c, v, gone) })
		if err != nil {
			return value.Null, err
		}
		return keepEntries(c, changed.Map(), func(_ string, v value.Value) bool {
			return !isEmptyMap(v) && (v.Kind() != value.KindList || len(v.List()) > 0)
		}, unchanged)
	case value.KindList:
		changed, err := c.ListOf(len(v.List()), func(i int) (value.Value, error) {
			if item := v.List()[i]; item.Kind() != value.KindMap {
				return item, nil
			}
			return withoutKeys(c, v.List()[i], gone)
		})
		if err != nil {
			return value.Null, err
		}
		return filter(c, changed.List(), func(v value.Value) bool { return !isEmptyMap(v) })
	}
	return v, nil
}

// keepEntries returns a map of some entries, with their values changed.
func keepEntries(c *fn.Context, m *value.Map, keep func(key string, v value.Value) bool, change func(v value.Value) (value.Value, error)) (value.Value, error) {
	out := entries{context: c}
	for i := range m.Len() {
		if err := c.Poll(i); err != nil {
			return value.Null, err
		}
		key, v := m.At(i)
		if !keep(key, v) {
			continue
		}
		v, err := change(v)
		if err == nil {
			err = out.set(key, v)
		}
		if err != nil {
			return value.Null, err
		}
	}
	return out.value(), nil
}

func unchanged(v value.Value) (value.Value, error) { return v, nil }

func clean(c *fn.Context, args []value.Value) (value.Value, error) {
	keys, values, err := both(c, args[1:])
	if err != nil {
		return value.Null, err
	}
	return keepEntries(c, args[0].Map(), func(key string, v value.Value) bool {
		if v.IsNull() || keys.count(value.String(key)) > 0 || values.count(v) > 0 {
			return false
		}
		if !(fn.Number | fn.Boolean).Has(v.Kind()) {
			return true
		}
		text, err := textOf(c, v) // '0' stands for 0 as well
		return err != nil || values.count(value.String(text)) == 0
	}, unchanged)
}

func dropNullValues(c *fn.Context, args []value.Value) (value.Value, error) {
	return keepEntries(c, args[0].Map(), func(_ string, v value.Value) bool { return !v.IsNull() }, unchanged)
}

// entryOr returns the value of a key or its default, or an error if there is neither and fail is set.
func entryOr(m *value.Map, key, otherwise value.Value, fail bool) (value.Value, error) {
	if key.IsNull() {
		return otherwise, nil
	}
	if key.Kind() != value.KindString {
		return value.Null, invalid("a key must be STRING, found %s", key.Kind())
	}
	v, ok := m.Lookup(key.Str())
	switch {
	case ok:
		return v, nil
	case otherwise.IsNull() && fail:
		return value.Null, invalid("the map has no key %q, and there is no default", key.Str())
	}
	return otherwise, nil
}

func getKey(_ *fn.Context, args []value.Value) (value.Value, error) {
	return entryOr(args[0].Map(), args[1], args[2], args[3].Bool())
}

func getKeys(c *fn.Context, args []value.Value) (value.Value, error) {
	keys := args[1].List()
	defaults := args[2].List()
	return c.ListOf(len(keys), func(i int) (value.Value, error) {
		return entryOr(args[0].Map(), keys[i], itemAt(defaults, i), args[3].Bool())
	})
}

func submap(c *fn.Context, args []value.Value) (value.Value, error) {
	found, err := getKeys(c, args)
	if err != nil {
		return value.Null, err
	}
	return fromLists(c, []value.Value{args[1], found})
}

func mapValues(c *fn.Context, args []value.Value) (value.Value, error) {
	out := items{context: c}
	for _, key := range args[1].List() {
		if key.Kind() != value.KindString {
			return value.Null, invalid("a key must be STRING, found %s", key.Kind())
		}
		v, ok := args[0].Map().Lookup(key.Str())
		if !ok && !args[2].Bool() {
			continue
		}
		if err := out.add(v); err != nil {
			return value.Null, err
		}
	}
	return out.value(), nil
}

func sortedProperties(c *fn.Context, args []value.Value) (value.Value, error) {
	m := args[0].Map()
	pairs, err := pairUp(c, m.Len(), func(i int) (a, b value.Value) {
		key, v := m.At(i)
		return value.String(key), v
	})
	if err != nil || !args[1].Bool() {
		return pairs, err
	}
	return sortedBy(c, pairs.List(), func(a, b value.Value) int {
		return strings.Compare(strings.ToLower(a.List()[0].Str()), strings.ToLower(b.List()[0].Str()))
	})
}

func flattenMap(c *fn.Context, args []value.Value) (value.Value, error) {
	out := entries{context: c}
	count := 0
	var visit func(prefix string, m *value.Map) error
	visit = func(prefix string, m *value.Map) error {
		for i := range m.Len() {
			key, v := m.At(i)
			if err := c.Charge(len(prefix) + len(key) + len(args[1].Str())); err != nil {
				return err
			}
			var err error
			if v.Kind() == value.KindMap {
				err = visit(prefix+key+args[1].Str(), v.Map())
			} else {
				count++
				err = out.set(prefix+key, v)
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
	if err := visit("", args[0].Map()); err != nil {
		return value.Null, err
	}
	flat := out.value()
	if flat.Map().Len() < count {
		return value.Null, invalid("two entries of the map would get the same key: choose another delimiter")
	}
	return flat, nil
}

func unflattenMap(c *fn.Context, args []value.Value) (value.Value, error) {
	if strings.TrimSpace(args[1].Str()) == "" {
		return nested(c, args[0].Map(), ".")
	}
	return nested(c, args[0].Map(), args[1].Str())
}

// nested returns a map in which keys with a common part before the delimiter share an inner map.
func nested(c *fn.Context, m *value.Map, delimiter string) (value.Value, error) {
	out := entries{context: c}
	for i := 0; i < m.Len(); {
		key, v := m.At(i)
		first, _, deep := strings.Cut(key, delimiter)
		i++
		if !deep {
			if err := out.set(key, v); err != nil {
				return value.Null, err
			}
			continue
		}
		if _, taken := m.Lookup(first); taken {
			return value.Null, invalid("the key %q has a value, and also begins the key %q: remove one of them", first, key)
		}
		inner := entries{context: c}
		for i--; i < m.Len(); i++ {
			key, v := m.At(i)
			rest, found := strings.CutPrefix(key, first+delimiter)
			if !found {
				break
			}
			if err := inner.set(rest, v); err != nil {
				return value.Null, err
			}
		}
		made, err := nested(c, inner.builder.Map(), delimiter)
		if err == nil {
			err = out.set(first, made)
		}
		if err != nil {
			return value.Null, err
		}
	}
	return out.value(), nil
}

// groupBy returns the body of a function that groups nodes, relationships and maps by a property: the last of each
// group, or all of them.
func groupBy(all bool) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		groups := map[string]*items{}
		order := []string{}
		for _, v := range args[0].List() {
			if !holder.Has(v.Kind()) {
				continue
			}
			properties, err := fn.PropertiesOf(c, v)
			if err != nil {
				return value.Null, err
			}
			by, _ := properties.Lookup(args[1].Str())
			if by.IsNull() {
				continue
			}
			key, err := textOf(c, by)
			if err != nil {
				return value.Null, err
			}
			if groups[key] == nil {
				groups[key] = &items{context: c}
				order = append(order, key)
			}
			if err := groups[key].add(v); err != nil {
				return value.Null, err
			}
		}
		out := entries{context: c}
		for _, key := range order {
			v := groups[key].value()
			if !all {
				v = v.List()[len(v.List())-1]
			}
			if err := out.set(key, v); err != nil {
				return value.Null, err
			}
		}
		return out.value(), nil
	}
}
