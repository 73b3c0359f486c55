package bolt

import "testing"

func TestSession_KeepsSmallBuffers(t *testing.T) {
	out := &outbox{buffer: make([]byte, 0, flushBytes)}
	if out.shrink(); cap(out.buffer) > maxIdleBuffer {
		t.Errorf("an idle outbox keeps %d bytes", cap(out.buffer))
	}
	in := &inbox{queue: []message{{body: make([]byte, smallMessage)}}}
	if !in.full() {
		t.Error("the inbox reads ahead beyond its bytes")
	}
}
