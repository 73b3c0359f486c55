package tenancy

import (
	"bytes"
	"testing"

	"github.com/vmihailenco/msgpack/v5"
)

func TestAccount_HasItsEarlierFieldsBetweenNodesUnlessASettingIsSet(t *testing.T) {
	for settings, fields := range map[Settings]int{{}: 10, {Cypher: new(CypherNeo4j)}: 14, {Isolation: new(ReadCommitted)}: 14} {
		sent := settings.Apply(Account{ID: IDFromNumber(7), Name: "shop", Status: StatusActive})
		var wire bytes.Buffer
		encoder := msgpack.NewEncoder(&wire)
		encoder.UseArrayEncodedStructs(true)
		if err := encoder.Encode(&sent); err != nil {
			t.Fatal(err)
		}
		if got, err := msgpack.NewDecoder(bytes.NewReader(wire.Bytes())).DecodeArrayLen(); got != fields {
			t.Errorf("%+v: %d fields (%v), want %d", sent, got, err, fields)
		}
		var received Account
		if err := msgpack.Unmarshal(wire.Bytes(), &received); err != nil || received != sent {
			t.Errorf("%+v: received %+v, %v", sent, received, err)
		}
	}
}
