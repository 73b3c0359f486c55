package mcp

import (
	"cmp"
	"encoding/json"

	"github.com/hivellm/nexus/api/query/idempotency"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// storedResult is what is kept of a tool's result. Text is empty if it equals Data.
type storedResult struct {
	Data json.RawMessage
	Text string `json:",omitempty"`
}

// once runs a tool. One that writes does so at most once under the Idempotency-Key of its request.
func (w *work) once(t *tool, a arguments, key string) (*result, error) {
	if key == "" || t.hints.reads {
		return t.run(w, a)
	}
	if t.hints.oneStatement {
		w.idempotencyKey = key
		return t.run(w, a)
	}
	w.context = idempotency.Track(w.context)
	if t.permission != tenancy.PermissionDatabaseWrite { // also if the tool finds nothing to write
		w.service.Idempotency().NoteDatabase(w.context, w.Principal, w.database(a))
	}
	claim, stored, err := w.service.Idempotency().Claim(w.context, w.Principal, key,
		[]byte(route), []byte(t.name()), []byte(w.scope), []byte(w.database(a)), value.AppendEncoded(nil, value.MapOf(a.members)))
	if err != nil {
		return nil, err
	}
	var kept storedResult
	if claim == nil {
		err := json.Unmarshal(stored, &kept)
		return &result{kept.Data, cmp.Or(kept.Text, string(kept.Data))}, err
	}
	done, err := t.run(w, a)
	if err == nil {
		kept.Data = done.data
		if done.text != string(done.data) {
			kept.Text = done.text
		}
		encoded, _ := resultOf(kept) // Data is valid JSON
		stored = encoded.data
	}
	claim.End(w.context, stored, err)
	return done, err
}
