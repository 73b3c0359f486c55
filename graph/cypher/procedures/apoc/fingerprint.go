package apoc

import (
	"cmp"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha3"
	"crypto/sha512"
	"hash"
	"slices"
	"strconv"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func fingerprintFunctions() []*fn.Function {
	object := may("object", fn.Any)
	return []*fn.Function{
		reads(define("apoc.hashing.fingerprint", "an MD5 hash of a value. That of a node or relationship depends on its labels, type, ends and properties, and not on ids",
			fn.Text, func(c *fn.Context, args []value.Value) (value.Value, error) {
				return fingerprintWith(c, []value.Value{args[0], excluding(args[1])})
			}, object, or("excludedPropertyKeys", fn.List, empty))),
		reads(define("apoc.hashing.fingerprinting", "a hash like that of `apoc.hashing.fingerprint()`, with `digestAlgorithm`, and lists of properties: `nodeAllowMap` and `relAllowMap` by label and type, "+
			"`allNodesAllowList`, `allRelsAllowList`, `mapAllowList`, and each with `Disallow`. Unless `strategy` is `'EAGER'`, only labels, types and properties "+
			"for which there is a list count", fn.Text, fingerprintWith, object, or("config", fn.Map, noEntries))),
		reads(define("apoc.hashing.fingerprintGraph", "an MD5 hash of all nodes and relationships", fn.Text, fingerprintGraph, or("propertyExcludes", fn.List, empty))),
	}
}

// excluding returns the configuration in which everything counts but some keys.
func excluding(keys value.Value) value.Value {
	return record("strategy", value.String("EAGER"), "mapDisallowList", keys)
}

// digests are the algorithms by their names in Java.
var digests = map[string]func() hash.Hash{
	"MD5": md5.New, "SHA": sha1.New, "SHA1": sha1.New, "SHA-1": sha1.New, "SHA-224": sha256.New224, "SHA-256": sha256.New, "SHA256": sha256.New,
	"SHA-384": sha512.New384, "SHA-512": sha512.New, "SHA512": sha512.New,
	"SHA3-256": func() hash.Hash { return sha3.New256() }, "SHA3-512": func() hash.Hash { return sha3.New512() },
}

// keyRules says which properties of nodes, or of relationships, count.
type keyRules struct {
	all nameFilter
	// byName holds the lists for each label or type.
	byName map[string]nameFilter
}

func newKeyRules(c *fn.Context, config value.Value, all, each string) (r keyRules, err error) {
	if r.all, err = exclusiveFilter(c, config, all); err != nil {
		return r, err
	}
	s := settings{m: mapOrEmpty(config)}
	allowed := s.get(each+"AllowMap", fn.Map)
	disallowed := s.get(each+"DisallowMap", fn.Map)
	r.byName = map[string]nameFilter{}
	for i, lists := range []value.Value{allowed, disallowed} {
		for at := range mapOrEmpty(lists).Len() {
			name, _ := lists.Map().At(at)
			if _, both := r.byName[name]; both {
				return r, rejected("You can't set the same " + when(each == "node", "labels", "types") + " for allow and disallow lists for " + each + "s")
			}
			if err := c.Charge(4 * entryBytes); err != nil {
				return r, err
			}
			var keys [2][]string
			keys[i] = []string{name}
			if r.byName[name], err = newNameFilter(c, lists, keys[0], keys[1]); err != nil {
				return r, err
			}
		}
	}
	return r, s.err
}

// exclusiveFilter reads a list of allowed keys and one of disallowed keys, which must have none in common.
func exclusiveFilter(c *fn.Context, config value.Value, prefix string) (nameFilter, error) {
	f, err := newNameFilter(c, config, []string{prefix + "AllowList"}, []string{prefix + "DisallowList"})
	if err == nil && slices.ContainsFunc(f.include.entries, func(e entry) bool { return f.exclude.count(e.item) > 0 }) {
		err = invalid("a key cannot be in both %sAllowList and %sDisallowList", prefix, prefix)
	}
	return f, err
}

// fingerprinter hashes values. A value inside a map, and a node at the end of a relationship, enters as its own hash in hexadecimal.
type fingerprinter struct {
	context              *fn.Context
	algorithm            func() hash.Hash
	eager                bool
	maps                 nameFilter
	nodes, relationships keyRules
	// idle holds hashes to use again, and scratch the bytes on their way into one.
	idle    []hash.Hash
	scratch [1024]byte
}

func newFingerprinter(c *fn.Context, config value.Value) (f *fingerprinter, err error) {
	s := settings{m: mapOrEmpty(config)}
	algorithm := cmp.Or(s.word("digestAlgorithm"), "MD5")
	strategy := cmp.Or(s.word("strategy"), "LAZY")
	f = &fingerprinter{context: c, algorithm: digests[algorithm], eager: strategy == "EAGER"}
	switch {
	case s.err != nil:
		return nil, s.err
	case f.algorithm == nil:
		return nil, invalid("the digestAlgorithm %q is not supported: use MD5, SHA-1, SHA-224, SHA-256, SHA-384, SHA-512, SHA3-256 or SHA3-512", algorithm)
	case !f.eager && strategy != "LAZY":
		return nil, invalid("strategy must be 'EAGER' or 'LAZY', found %q", strategy)
	}
	if f.maps, err = exclusiveFilter(c, config, "map"); err != nil {
		return nil, err
	}
	if f.nodes, err = newKeyRules(c, config, "allNodes", "node"); err != nil {
		return nil, err
	}
	f.relationships, err = newKeyRules(c, config, "allRels", "rel")
	return f, err
}

func fingerprintWith(c *fn.Context, args []value.Value) (value.Value, error) {
	f, err := newFingerprinter(c, args[1])
	if err != nil {
		return value.Null, err
	}
	sum, err := f.sum(args[0])
	return value.String(string(sum)), err
}

// hashBytes is the size of the largest hash's state.
const hashBytes = 512

// sum returns the hash of a value in hexadecimal. It is valid until the fingerprinter is used again.
func (f *fingerprinter) sum(v value.Value) ([]byte, error) {
	if len(f.idle) == 0 {
		if err := f.context.Charge(hashBytes); err != nil {
			return nil, err
		}
		f.idle = append(f.idle, f.algorithm())
	}
	h := f.idle[len(f.idle)-1]
	f.idle = f.idle[:len(f.idle)-1]
	h.Reset()
	err := f.add(h, v)
	f.idle = append(f.idle, h)
	return f.hexadecimal(h), err
}

func (f *fingerprinter) hexadecimal(h hash.Hash) []byte {
	const digits = "0123456789ABCDEF"
	out := f.scratch[sha512.Size:sha512.Size]
	for _, b := range h.Sum(f.scratch[:0]) {
		out = append(out, digits[b>>4], digits[b&15])
	}
	return out
}

func (f *fingerprinter) addSum(h hash.Hash, v value.Value) error {
	sum, err := f.sum(v)
	h.Write(sum)
	return err
}

func (f *fingerprinter) addText(h hash.Hash, text string) error {
	for {
		n := copy(f.scratch[:], text)
		h.Write(f.scratch[:n])
		if err := f.context.Charge(0); err != nil || n == len(text) {
			return err
		}
		text = text[n:]
	}
}

func (f *fingerprinter) add(h hash.Hash, v value.Value) (err error) {
	switch v.Kind() {
	case value.KindNode, value.KindRelationship:
		return f.addEntity(h, v)
	case value.KindMap:
		return f.addMap(h, v.Map(), nil)
	case value.KindPath:
		for i := 0; i < len(v.Path().Nodes) && err == nil; i++ {
			err = f.addEntity(h, value.Node(v.Path().Nodes[i]))
		}
		for i := 0; i < len(v.Path().Relationships) && err == nil; i++ {
			err = f.addEntity(h, value.Relationship(v.Path().Relationships[i]))
		}
	case value.KindList:
		for i := 0; i < len(v.List()) && err == nil; i++ {
			err = f.add(h, v.List()[i])
		}
	case value.KindBytes:
		for i := 0; i < len(v.Bytes()) && err == nil; i++ {
			err = f.add(h, value.Int(int64(int8(v.Bytes()[i]))))
		}
	case value.KindInt:
		h.Write(strconv.AppendInt(f.scratch[:0], v.Int(), 10))
	case value.KindNull:
	default:
		text, err := hashedText(f.context, v)
		if err != nil {
			return err
		}
		return f.addText(h, text)
	}
	return cmp.Or(err, f.context.Charge(0))
}

// addMap adds the entries that no filter excludes and, if any of them includes some, one of them includes.
func (f *fingerprinter) addMap(h hash.Hash, m *value.Map, filters []nameFilter) error {
	selective := slices.ContainsFunc(filters, func(one nameFilter) bool { return len(one.include.entries) > 0 })
	for i := range m.Len() {
		key, v := m.At(i)
		included := !selective
		excluded := f.maps.leavesOut(key)
		for _, one := range filters {
			included = included || one.include.count(value.String(key)) > 0
			excluded = excluded || one.exclude.count(value.String(key)) > 0
		}
		if err := f.context.Charge(0); err != nil {
			return err
		}
		if included && !excluded {
			if err := cmp.Or(f.addText(h, key), f.addSum(h, v)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (f *fingerprinter) addEntity(h hash.Hash, v value.Value) error {
	properties, err := fn.PropertiesOf(f.context, v)
	if err != nil {
		return err
	}
	g, rules := f.context.Graph, f.nodes
	var names []string
	var ends []graph.NodeID
	if v.Kind() == value.KindNode {
		names = slices.Sorted(slices.Values(g.LabelStrings(v.NodeID())))
	} else {
		r, _ := g.Relationship(v.RelationshipID())
		rules = f.relationships
		names = []string{g.TypeName(r.Type)}
		ends = []graph.NodeID{r.Start, r.End}
	}
	if err := f.context.Charge(grownBytes * (1 + len(names))); err != nil {
		return err
	}
	filters := []nameFilter{rules.all}
	for _, name := range names {
		filter, listed := rules.byName[name]
		if listed {
			filters = append(filters, filter)
		}
		if listed || f.eager {
			err = cmp.Or(err, f.addText(h, name))
			for _, end := range ends {
				err = cmp.Or(err, f.addSum(h, value.Node(end)))
			}
		}
	}
	hasKeys := func(one nameFilter) bool { return len(one.include.entries)+len(one.exclude.entries) > 0 }
	if err != nil || !f.eager && len(f.maps.exclude.entries) == 0 && !slices.ContainsFunc(filters, hasKeys) {
		return err
	}
	return f.addMap(h, properties, filters)
}
