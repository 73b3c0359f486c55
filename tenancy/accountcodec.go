package tenancy

import (
	"github.com/vmihailenco/msgpack/v5"
	"github.com/vmihailenco/msgpack/v5/msgpcode"
)

// Between nodes a struct is an array of its fields, and a release refuses an array of another length. So an account has the fields
// that need feature level 22 only if one of them is set, and likewise the identity and the admission of level 24.

// wholeAccount is Account without its methods.
type wholeAccount Account

// shortAccount is Account as the releases below feature level 22 have it.
type shortAccount struct {
	Admission        uint64         `msgpack:"-"`
	CreatedAtMs      int64          `msgpack:"created_at_ms"`
	Cypher           Cypher         `msgpack:"-"`
	DefaultBurst     bool           `msgpack:"-"`
	Explicit         Limits         `msgpack:"explicit"`
	ID               ID             `msgpack:"id"`
	Identity         Identity       `msgpack:"-"`
	Isolation        Isolation      `msgpack:"-"`
	LimitVersion     uint64         `msgpack:"limit_version"`
	Limits           Limits         `msgpack:"limits"`
	MaxDatabaseBytes Limit          `msgpack:"max_database_bytes"`
	Name             string         `msgpack:"name"`
	Operator         OperatorChoice `msgpack:"-"`
	Plan             string         `msgpack:"plan"`
	Status           AccountStatus  `msgpack:"status"`
	UserID           string         `msgpack:"user_id"`
}

// unidentifiedAccount is Account as feature levels 22 and 23 have it.
type unidentifiedAccount struct {
	Admission        uint64         `msgpack:"-"`
	CreatedAtMs      int64          `msgpack:"created_at_ms"`
	Cypher           Cypher         `msgpack:"cypher,omitempty"`
	DefaultBurst     bool           `msgpack:"default_burst,omitempty"`
	Explicit         Limits         `msgpack:"explicit"`
	ID               ID             `msgpack:"id"`
	Identity         Identity       `msgpack:"-"`
	Isolation        Isolation      `msgpack:"isolation,omitempty"`
	LimitVersion     uint64         `msgpack:"limit_version"`
	Limits           Limits         `msgpack:"limits"`
	MaxDatabaseBytes Limit          `msgpack:"max_database_bytes"`
	Name             string         `msgpack:"name"`
	Operator         OperatorChoice `msgpack:"operator,omitempty"`
	Plan             string         `msgpack:"plan"`
	Status           AccountStatus  `msgpack:"status"`
	UserID           string         `msgpack:"user_id"`
}

const shortAccountFields, unidentifiedAccountFields = 10, 14

// EncodeMsgpack implements msgpack.CustomEncoder.
func (a Account) EncodeMsgpack(encoder *msgpack.Encoder) error {
	if a.Identity != "" || a.Admission != 0 {
		return encoder.Encode((*wholeAccount)(&a))
	}
	if !a.HasNewFields() {
		return encoder.Encode((*shortAccount)(&a))
	}
	return encoder.Encode((*unidentifiedAccount)(&a))
}

// DecodeMsgpack implements msgpack.CustomDecoder.
func (a *Account) DecodeMsgpack(decoder *msgpack.Decoder) error {
	code, err := decoder.PeekCode()
	if err != nil {
		return err
	}
	a.DefaultBurst = false
	a.Operator = OperatorChoice{}
	a.Identity = ""
	a.Admission = 0
	a.Cypher = CypherNexus
	a.Isolation = Serializable
	if code == msgpcode.FixedArrayLow|shortAccountFields {
		return decoder.Decode((*shortAccount)(a))
	}
	if code == msgpcode.FixedArrayLow|unidentifiedAccountFields {
		return decoder.Decode((*unidentifiedAccount)(a))
	}
	return decoder.Decode((*wholeAccount)(a))
}
