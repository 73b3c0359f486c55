package algorithm

// Worker is one goroutine of a run.
type Worker interface {
	// Step reports work, in units of about one visited edge. It may wait for a processor, and its error ends the run.
	// It must be called at least once in 100 000 units, and costs about as much as ten.
	Step(units int) error
}

// Runner gives an algorithm its processors and memory. It is itself the Worker of the calling goroutine.
type Runner interface {
	Worker
	// Reserve charges memory until the algorithm returns, or refuses it. It must not be called inside Parallel.
	Reserve(bytes int64) error
	// Workers is the most goroutines that Parallel uses; at least 1.
	Workers() int
	// Parallel calls work once for each task from 0 up to tasks, and returns the first error when all calls have ended.
	// Tasks begin in ascending order, and must not wait for each other. Calls that overlap have different values of worker,
	// which is below Workers.
	Parallel(tasks int, work func(w Worker, worker, task int) error) error
}
