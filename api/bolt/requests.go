package bolt

import "github.com/hivellm/nexus/graph/value"

// Tags of requests.
const (
	tagHello     = 0x01
	tagGoodbye   = 0x02
	tagReset     = 0x0F
	tagRun       = 0x10
	tagBegin     = 0x11
	tagCommit    = 0x12
	tagRollback  = 0x13
	tagDiscard   = 0x2F
	tagPull      = 0x3F
	tagTelemetry = 0x54
	tagRoute     = 0x66
	tagLogon     = 0x6A
	tagLogoff    = 0x6B
)

// Tags of answers.
const (
	tagSuccess = 0x70
	tagRecord  = 0x71
	tagIgnored = 0x7E
	tagFailure = 0x7F
)

// stage is what a session accepts.
type stage uint8

const (
	opened  stage = 1 << iota // HELLO
	greeted                   // LOGON
	ready                     // a statement or a transaction
	inTx                      // a statement of the transaction, or its end
)

// request is a row of the table of requests.
type request struct {
	name   string
	fields int
	stages stage
	// since is the first version that has it.
	since  version
	handle func(*session, []value.Value) error
}

var requests map[byte]request

func init() { // the handlers refer to the table
	requests = map[byte]request{
		tagHello:     {"HELLO", 1, opened, version{4, 0}, (*session).hello},
		tagLogon:     {"LOGON", 1, greeted, version{5, 1}, (*session).logon},
		tagLogoff:    {"LOGOFF", 0, ready, version{5, 1}, (*session).logoff},
		tagRun:       {"RUN", 3, ready | inTx, version{4, 0}, (*session).run},
		tagPull:      {"PULL", 1, ready | inTx, version{4, 0}, (*session).pull},
		tagDiscard:   {"DISCARD", 1, ready | inTx, version{4, 0}, (*session).discard},
		tagBegin:     {"BEGIN", 1, ready, version{4, 0}, recordingDenials((*session).begin)},
		tagCommit:    {"COMMIT", 0, inTx, version{4, 0}, recordingDenials((*session).commit)},
		tagRollback:  {"ROLLBACK", 0, inTx, version{4, 0}, (*session).rollback},
		tagRoute:     {"ROUTE", 3, ready, version{4, 3}, recordingDenials((*session).route)},
		tagTelemetry: {"TELEMETRY", 1, ready | inTx, version{5, 4}, (*session).telemetry},
	}
}
