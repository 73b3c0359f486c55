package exec

// Courtesy makes a long run pause.
//
// Deprecated: Use [Throttle].
type Courtesy = Throttle
