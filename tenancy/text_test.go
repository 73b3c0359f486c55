package tenancy

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
)

// TestTexts_InvalidOnesChangeNothing: an invalid id or hash in JSON leaves the value unchanged and returns an error.
func TestTexts_InvalidOnesChangeNothing(t *testing.T) {
	kept := struct {
		ID   ID
		Hash SecretHash
	}{IDFromNumber(7), SecretHash{1}}
	for _, text := range []string{`{"ID":"acme"}`, `{"Hash":"zz"}`, `{"Hash":"` + strings.Repeat("g", 64) + `"}`} {
		read := kept
		if err := json.Unmarshal([]byte(text), &read); err == nil || read != kept {
			t.Errorf("%s: got %+v and error %v, want an error and no change", text, read, err)
		}
	}
	var syntax *IDSyntaxError
	if _, err := ParseID("acme"); !errors.As(err, &syntax) || !strings.Contains(err.Error(), `"acme"`) {
		t.Errorf("got %v, want an IDSyntaxError with the text", err)
	}
	set, err := OnlyPermissions("tx", "cypher.read", "tx")
	if names := set.Names(); err != nil || !slices.Equal(names, []string{"cypher.read", "tx"}) {
		t.Errorf("got names %v and error %v, want cypher.read and tx", names, err)
	}
}
