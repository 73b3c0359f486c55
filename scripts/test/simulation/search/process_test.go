package search

import "testing"

func TestLeftOnlyFutures(t *testing.T) {
	const (
		ended  = "panic: deadlock: main bubble goroutine has exited but blocked goroutines remain\n"
		future = "goroutine 7 [select (durable), synctest bubble 1]:\ngithub.com/hashicorp/raft.(*deferError).Error(...)\n"
		other  = "goroutine 8 [select (durable), synctest bubble 1]:\ngithub.com/hivellm/nexus/api.run()\n"
	)
	for output, want := range map[string]bool{
		ended + future: true, ended: false, ended + future + other: false, "WARNING: DATA RACE\n" + ended + future: false, "panic: other\n" + future: false,
	} {
		if leftOnlyFutures(output) != want {
			t.Errorf("want %t for\n%s", want, output)
		}
	}
}
