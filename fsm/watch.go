package fsm

// eventSink receives the command results and term changes of each committed batch.
type eventSink interface{ Notify([]watchEvent) }

// Watches returns the table of requests that wait for their commands.
func (m *StateMachine) Watches() *Watches { return m.watches }
