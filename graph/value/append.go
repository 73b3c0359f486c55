package value

const (
	// longList is the length above which a list is not copied at once.
	longList = 1 << 14
	// movedAtOnce is the number of items of a long list that are copied between two points at which the goroutine can
	// be stopped.
	movedAtOnce = 1 << 12
)

// Append is append for lists that may become long. When a list grows, Go copies all items at once. The garbage
// collector, and with it every goroutine of the process, waits meanwhile: half a second for 256 MiB. Append copies in
// steps.
func Append[T any](list []T, item T) []T {
	if len(list) == cap(list) && len(list) > longList {
		list = grown(list)
	}
	return append(list, item)
}

func grown[T any](list []T) []T {
	longer := make([]T, len(list), len(list)+len(list)/4)
	moveAll(longer, list)
	return longer
}

// clone copies a list that may be long.
func clone[T any](list []T) []T {
	copied := make([]T, len(list))
	moveAll(copied, list)
	return copied
}

func moveAll[T any](to, from []T) {
	for at := 0; at < len(from); at += movedAtOnce {
		move(to[at:], from[at:min(at+movedAtOnce, len(from))])
	}
}

// move must be a call, because a goroutine can be stopped at the beginning of a function but not within copy.
//
//go:noinline
func move[T any](to, from []T) { copy(to, from) }
