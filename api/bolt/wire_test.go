package bolt_test

import "github.com/hivellm/nexus/api/frontend/neostatus"

// The protocol, as clients spell it.
const (
	tagHello     = 0x01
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
	tagSuccess   = 0x70
	tagRecord    = 0x71
	tagIgnored   = 0x7E
	tagFailure   = 0x7F

	codeUnauthorized = neostatus.CodeUnauthorized
	codeNoDatabase   = neostatus.CodeNoDatabase
	codeBusy         = neostatus.CodeBusy
)

var (
	magic         = []byte{0x60, 0x60, 0xB0, 0x17}
	manifestOffer = [4]byte{0, 0, 0x01, 0xFF}
)

type version struct{ major, minor byte }
