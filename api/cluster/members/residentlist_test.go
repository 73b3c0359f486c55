package members

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

func TestResidents_AFullListIsRarelyRenewed(t *testing.T) {
	const most, ticks, pause = 8, 300, 100 * time.Millisecond
	for size, want := range map[int]int{most: int(ticks * pause / fullListEvery), most - 1: ticks} {
		synctest.Test(t, func(t *testing.T) {
			var r ResidentList
			listed, sent := 0, 0
			changing := func() []tenancy.ID {
				listed++
				list := make([]tenancy.ID, size)
				list[0] = tenancy.IDFromNumber(uint64(listed))
				return list
			}
			for range ticks {
				if r.Changed(changing, most) != nil {
					sent++
				}
				time.Sleep(pause)
			}
			if listed != want || sent != want {
				t.Errorf("%d residents were listed %d times and sent %d times, want %d", size, listed, sent, want)
			}
		})
	}
}
