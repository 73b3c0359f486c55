// Package ordered provides the copy-on-write B-trees of the state, behind interfaces.
//
// Go compiles all methods of a generic type again in every package that can reach it through the fields of an imported
// type, also unexported ones. With B-trees as fields of the state, that is about half of the time that a package above fsm
// takes to compile. An interface ends the chain.
//
// Neither type is safe for concurrent use, but a copy may be read while the original changes.
package ordered

import (
	"cmp"

	"github.com/tidwall/btree"
)

// Map is ordered by its keys. Scans end when visit returns false.
type Map[K cmp.Ordered, V any] interface {
	Get(key K) (V, bool)
	Set(key K, value V) (old V, replaced bool)
	Delete(key K) (old V, found bool)
	Len() int
	Values() []V
	Scan(visit func(K, V) bool)
	Ascend(from K, visit func(K, V) bool)
	// Copy takes constant time. It counts as a change of the original.
	Copy() Map[K, V]
}

// NewMap returns an empty map.
func NewMap[K cmp.Ordered, V any]() Map[K, V] { return treeMap[K, V]{&btree.Map[K, V]{}} }

type treeMap[K cmp.Ordered, V any] struct{ *btree.Map[K, V] }

func (m treeMap[K, V]) Copy() Map[K, V] { return treeMap[K, V]{m.Map.Copy()} }

// Set is ordered by a function. Scans end when visit returns false.
type Set[T any] interface {
	Get(item T) (T, bool)
	Set(item T) (old T, replaced bool)
	Delete(item T) (old T, found bool)
	Len() int
	Min() (T, bool)
	Clear()
	Scan(visit func(T) bool)
	Reverse(visit func(T) bool)
	Ascend(from T, visit func(T) bool)
	// Copy takes constant time. It counts as a change of the original.
	Copy() Set[T]
}

// NewSet returns an empty set.
func NewSet[T any](less func(a, b T) bool) Set[T] {
	return treeSet[T]{btree.NewBTreeGOptions(less, btree.Options{NoLocks: true})}
}

type treeSet[T any] struct{ *btree.BTreeG[T] }

func (s treeSet[T]) Copy() Set[T] { return treeSet[T]{s.BTreeG.Copy()} }
