package survey

import (
	"testing"

	"github.com/hivellm/nexus/raft/reserve"
	"github.com/hivellm/nexus/tenancy"
)

func TestRoom_EndsWhereTheDiskWouldBecomeLow(t *testing.T) {
	const needed = 30 << 20
	var m Monitor
	if room := m.roomOf(&Member{Disk: reserve.OK, DiskFree: needed + 100, DiskNeeded: needed}); room != 100 {
		t.Errorf("a disk that is 100 bytes above its mark has room for %d", room)
	}
	if room := m.roomOf(&Member{Disk: reserve.Low, DiskFree: needed - 100, DiskNeeded: needed}); room != needed/2-100 {
		t.Errorf("a low disk has room for %d bytes of updates", room)
	}
}

func TestClaims_LeaveRoomForSmallWritesAfterTheDiskHasShrunk(t *testing.T) {
	var c claims
	const room = 200 << 20
	busy := tenancy.IDFromNumber(1)
	claimed := c.left(busy, room)
	c.add(busy, claimed)
	shrunk := room - claimed
	if left := c.left(busy, shrunk); left != 0 {
		t.Errorf("the busy tenant may claim %d bytes more", left)
	}
	var small uint64
	for number := range uint64(100) {
		neighbour := tenancy.IDFromNumber(2 + number)
		left := c.left(neighbour, shrunk)
		c.add(neighbour, left)
		small += left
	}
	if small < 8<<20 || small > shrunk/2 {
		t.Errorf("the neighbours have claimed %d of %d bytes", small, shrunk)
	}
}
