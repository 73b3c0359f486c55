package command

import (
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/tenancy"
)

// RecordRequest keeps the idempotency record of a request whose effect is not one command that could carry the key. The request claims
// its key before it has any effect, and afterwards stores its response or releases the key. A claim whose key has a record of another
// attempt returns that record in Replay.
type RecordRequest struct {
	Header
	// Tenant is zero for an operator's request.
	Tenant      tenancy.ID
	Idempotency IdempotencyKey
	// Attempt identifies one execution of the request, so that each step can be proposed again.
	Attempt RequestID
	Step    RequestStep
	// StepFinish stores Response, or the encoded Refusal of a request that has failed with a possible effect.
	Response, Refusal []byte
}

// RequestStep is what a RecordRequest does. Log entries contain the numbers.
type RequestStep uint8

// The steps.
const (
	StepClaim RequestStep = iota
	StepFinish
	// StepRelease deletes the claim of an attempt that has had no effect.
	StepRelease
)

// The bounds of a RecordRequest's Response and Refusal.
const MaxResponseBytes, MaxRefusalBytes = 16 << 10, 2 << 10

func (*RecordRequest) kind() kind { return kindRecordRequest }

func (c *RecordRequest) fields(f *fields.Codec) {
	TenantNumber(f, &c.Tenant)
	idempotencyFields(f, &c.Idempotency)
	f.Fixed(c.Attempt[:])
	Small(f, &c.Step)
	f.Bytes(&c.Response, MaxResponseBytes)
	f.Bytes(&c.Refusal, MaxRefusalBytes)
}
