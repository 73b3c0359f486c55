package fn

// Projection is a graph that gds.graph.project has made. It never changes, and its dynamic type is a pointer.
type Projection interface {
	// Bytes returns its memory.
	Bytes() int64
}

// Projections keeps the projections of a database by name, for one statement and from statement to statement. They are no part
// of a transaction.
type Projections interface {
	// Use returns a projection, or nil, and counts it as used now.
	Use(name string) Projection
	// All returns all projections.
	All() map[string]Projection
	// Update atomically replaces a projection by what change returns, unless that fails or there is no room. nil stands for none.
	Update(name string, change func(current Projection) (Projection, error)) error
	// Restart undoes the updates of the statement, which begins or runs again.
	Restart()
}

// Scheduler is a Budget that lets a procedure work on several goroutines.
type Scheduler interface {
	// Checkpoint waits until the statement may go on, or returns the error that ends it.
	Checkpoint() error
	// Processors returns how many goroutines are of use; at least 1.
	Processors() int
	// Assist returns Checkpoint for a further goroutine, which must call over when it ends.
	Assist() (checkpoint func() error, over func())
	// Idle gives up the statement's processor until its next Checkpoint, since it is about to wait for such goroutines.
	Idle()
}

// Finishing is an Accumulator that needs the statement for its result. Finish is called before Result, with the statement's text.
type Finishing interface {
	Finish(c *Context, query string) error
}
