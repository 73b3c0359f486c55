package api

import (
	"errors"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/raft/peer"
)

// auditAnswer is a page of the chain of one node.
type auditAnswer struct {
	NodeID string
	Page   audit.Page

	kept auditSpan // zero from an earlier release
	// inherited has the pages of the chains that the answering node has inherited.
	inherited []auditAnswer
}

// auditSpan says which records of a chain are kept.
type auditSpan struct {
	Node        string
	First, Last uint64
	OldestMs    int64
	Inherited   bool
}

// Extension implements peer.Extended.
func (a *auditAnswer) Extension() any { return &auditExtender{answers: []*auditAnswer{a}} }

// auditAnswers has the answers of a cell's nodes, and names those that gave none.
type auditAnswers struct {
	Answers []auditAnswer
	Missing []string

	lost []AuditGap
}

// Extension implements peer.Extended.
func (a *auditAnswers) Extension() any {
	e := &auditExtender{lost: &a.lost}
	for i := range a.Answers {
		e.answers = append(e.answers, &a.Answers[i])
	}
	return e
}

// auditExtender encodes what earlier releases do not know of answers, and decodes it into them.
type auditExtender struct {
	answers []*auditAnswer
	lost    *[]AuditGap // nil for the answer of one node
}

type auditExtension struct {
	// Databases has an item for each entry, and Kept one for each answer.
	Databases []string
	Kept      []auditSpan
	// Inherited belongs to the first answer.
	Inherited [][]byte
	Lost      []AuditGap
	// TraceIDs has an item for each entry.
	TraceIDs []string
	// Acts has an item for each entry with an action.
	Acts []auditAct
}

// auditAct has the fields of an administrative record, and its place among the entries of an answer.
type auditAct struct {
	Answer, Entry      int
	Action, TenantName string
	Changes            []audit.Change
}

// EncodeMsgpack implements msgpack.CustomEncoder.
func (e *auditExtender) EncodeMsgpack(encoder *msgpack.Encoder) error {
	var more auditExtension
	for at, answer := range e.answers {
		more.Kept = append(more.Kept, answer.kept)
		for i, entry := range answer.Page.Entries {
			if entry.Action != "" {
				more.Acts = append(more.Acts, auditAct{Answer: at, Entry: i, Action: entry.Action, TenantName: entry.TenantName, Changes: entry.Changes})
			}
			more.Databases = append(more.Databases, entry.Database)
			more.TraceIDs = append(more.TraceIDs, entry.TraceID)
		}
		for _, inherited := range answer.inherited {
			encoded, err := peer.Marshal(&inherited)
			if err != nil {
				return err
			}
			more.Inherited = append(more.Inherited, encoded)
		}
	}
	if e.lost != nil {
		more.Lost = *e.lost
	}
	return encoder.Encode(&more)
}

// DecodeMsgpack implements msgpack.CustomDecoder.
func (e *auditExtender) DecodeMsgpack(decoder *msgpack.Decoder) error {
	var more auditExtension
	if err := decoder.Decode(&more); err != nil {
		return err
	}
	for at, answer := range e.answers {
		if at < len(more.Kept) {
			answer.kept = more.Kept[at]
		}
		for i := range min(len(answer.Page.Entries), len(more.Databases)) {
			answer.Page.Entries[i].Database = more.Databases[0]
			more.Databases = more.Databases[1:]
		}
		for i := range min(len(answer.Page.Entries), len(more.TraceIDs)) {
			answer.Page.Entries[i].TraceID = more.TraceIDs[0]
			more.TraceIDs = more.TraceIDs[1:]
		}
		for ; len(more.Inherited) > 0; more.Inherited = more.Inherited[1:] {
			var inherited auditAnswer
			if err := peer.Unmarshal(more.Inherited[0], &inherited); err != nil {
				return err
			}
			answer.inherited = append(answer.inherited, inherited)
		}
	}
	for _, act := range more.Acts {
		if uint(act.Answer) >= uint(len(e.answers)) || uint(act.Entry) >= uint(len(e.answers[act.Answer].Page.Entries)) {
			return errors.New("an action belongs to no record of the answer")
		}
		entry := &e.answers[act.Answer].Page.Entries[act.Entry]
		entry.Action = act.Action
		entry.TenantName = act.TenantName
		entry.Changes = act.Changes
	}
	if e.lost != nil {
		*e.lost = more.Lost
	}
	return nil
}
