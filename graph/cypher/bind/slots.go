package bind

import "github.com/hivellm/nexus/graph/cypher/ast"

// A variable that WITH passes on keeps its slot, whatever its new name. So a plan can read it before the WITH as well as after.
//
// While names are resolved, each symbol has a slot of its own, because the order of slots tells which symbols were declared
// before a clause. shareSlots merges them at the end.

// alias returns a symbol with another name for the slot of a symbol.
func (b *binder) alias(name string, of, source *Symbol) *Symbol {
	b.work.Step()
	symbol := &Symbol{Name: name, Slot: of.Slot, Type: of.Type, source: source}
	b.aliases = append(b.aliases, symbol)
	return symbol
}

// keepSlots notes the items of a projection that only pass a variable on. The columns of RETURN need slots of their own, as an
// optional subquery sets them to null.
func (b projectionBinder) keepSlots(p *Project) {
	for _, item := range p.Items {
		v, ok := item.Expr.(*ast.Variable)
		if !ok || b.query.Refs[v] == nil {
			continue
		}
		if b.shared == nil {
			b.shared = map[int]int{}
		}
		b.shared[item.Out.Slot] = b.query.Refs[v].Slot
		b.aliases = append(b.aliases, item.Out)
	}
}

// shareSlots gives each variable that is passed on the slot in which its value was first stored.
func (b *binder) shareSlots() {
	for _, symbol := range b.aliases {
		own := symbol.Slot
		for from, passed := b.shared[own]; passed; from, passed = b.shared[from] {
			// which shortens the chain for later symbols
			symbol.Slot = from
			b.shared[own] = from
		}
	}
}
