package leadership

import "time"

// An idle leader tells a follower of a commit only after 50 to 100 ms. A request that waits for a known index asks sooner (Await). A
// reader of a change stream knows no index, so the follower asks about each append on its behalf. On a busy cluster the next append
// brings the commit index within the first pause, and nothing is asked.

// The pause before each question doubles from firstAsk. After lastAsk, the leader's own append is due.
const firstAsk, lastAsk = 2 * time.Millisecond, 32 * time.Millisecond

// NoteReceived tells FollowCommits that the leader has sent the entries up to an index. It does not block.
func (r *Reader) NoteReceived(index uint64) {
	if r.config.Watched == nil || !r.config.Watched() {
		return
	}
	select {
	case <-r.received: // this index covers the earlier one
	default:
	}
	select {
	case r.received <- index:
	default:
	}
}

// FollowCommits asks the leader whether received entries are committed, until the node stops.
func (r *Reader) FollowCommits() {
	for {
		select {
		case index := <-r.received:
			for pause := firstAsk; pause <= lastAsk && !r.knowsCommitted(index) && r.life.Pause(pause); pause *= 2 {
				r.Await(index)
			}
		case <-r.life.Context().Done():
			return
		}
	}
}
