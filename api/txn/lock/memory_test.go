package lock

import (
	"runtime"
	"testing"

	"github.com/hivellm/nexus/scripts/test/liveheap"
)

// Another lock stays, so the table is never empty.
func TestUndo_FreesTheMemoryOfItsLocks(t *testing.T) {
	table := NewTable(&Settings{})
	for _, o := range []*Owner{table.Transaction(), table.Statement()} {
		take := func(from, to Key) {
			for o.Begin(); from < to; from++ {
				o.Want(from)
			}
			if !o.Try() {
				t.Fatal("free locks were refused")
			}
		}
		take(0, 1)
		o.Keep()
		before := liveheap.Bytes()
		take(1, MaxHeld)
		o.Undo()
		if kept := liveheap.Bytes() - before; kept > 64<<10 {
			t.Errorf("%d bytes stay, and %d are counted", kept, o.Bytes())
		}
		if table.available(table.Transaction(), 0, false, 0) {
			t.Error("the lock of the earlier statement is lost")
		}
		o.Release()
	}
	runtime.KeepAlive(table)
}
