package tenancy

import (
	"bytes"
	"testing"

	"github.com/vmihailenco/msgpack/v5"
)

func TestAccount_HasItsEarlierFieldsBetweenNodesUnlessCypherIsSet(t *testing.T) {
	for cypher, fields := range map[Cypher]int{CypherNexus: 10, CypherNeo4j: 11} {
		sent := Account{ID: IDFromNumber(7), Name: "shop", Status: StatusActive, Cypher: cypher}
		var wire bytes.Buffer
		encoder := msgpack.NewEncoder(&wire)
		encoder.UseArrayEncodedStructs(true)
		if err := encoder.Encode(&sent); err != nil {
			t.Fatal(err)
		}
		if got, err := msgpack.NewDecoder(bytes.NewReader(wire.Bytes())).DecodeArrayLen(); got != fields {
			t.Errorf("%s: %d fields (%v), want %d", cypher, got, err, fields)
		}
		var received Account
		if err := msgpack.Unmarshal(wire.Bytes(), &received); err != nil || received != sent {
			t.Errorf("%s: received %+v, %v", cypher, received, err)
		}
	}
}
