package fn

import "time"

// Sleeper is a Budget whose statement can wait.
type Sleeper interface {
	// Sleep waits without using a processor. It returns early with the error that ends the statement.
	Sleep(d time.Duration) error
}
