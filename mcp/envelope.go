package mcp

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
)

// The SDK decodes a message in several passes without a checkpoint, so it must not get a large one. Only the arguments of a tool may be
// large. They are cut out before the SDK sees the message, and the tool reads them in time slices.

// maxEnvelopeBytes bounds a message without the arguments of its tool.
const maxEnvelopeBytes = 1 << 20

// argumentsPlaceholder takes the place of arguments that were cut out.
const argumentsPlaceholder = `{"":"cut out"}`

var errLargeEnvelope = apierror.New(apierror.PayloadTooLarge, "Apart from the arguments of a tool, a message may have at most %d bytes", maxEnvelopeBytes)

// splitMessage returns a message for the SDK, and the arguments that were cut out of it; nil if it is small as a whole. An error of pace ends it.
func splitMessage(body []byte, pace func() error) (envelope, arguments []byte, err error) {
	if len(body) <= maxEnvelopeBytes {
		return body, nil, nil
	}
	head := json.NewDecoder(bytes.NewReader(body[:maxEnvelopeBytes]))
	if !enterMember(head, "params") || !enterMember(head, "arguments") {
		return nil, nil, errLargeEnvelope
	}
	rest := bytes.TrimLeft(body[head.InputOffset():], ": \t\r\n")
	length, err := objectLength(rest, pace)
	if err != nil {
		return nil, nil, err
	}
	if len(body)-length > maxEnvelopeBytes {
		return nil, nil, errLargeEnvelope
	}
	envelope = slices.Concat(body[:len(body)-len(rest)], []byte(argumentsPlaceholder), rest[length:])
	if readMessage(envelope).Method != "tools/call" {
		return nil, nil, errLargeEnvelope
	}
	return envelope, rest[:length], nil
}

// enterMember reads an object up to the name of a member, and reports whether it has that member.
func enterMember(decoder *json.Decoder, name string) bool {
	if open, err := decoder.Token(); err != nil || open != json.Delim('{') {
		return false
	}
	for decoder.More() {
		found, err := decoder.Token()
		if err != nil || found == name {
			return err == nil
		}
		if decoder.Decode(new(json.RawMessage)) != nil {
			return false
		}
	}
	return false
}

// objectLength returns the length of the JSON object with which text begins, or 0 for none. Whoever decodes the object checks its syntax.
func objectLength(text []byte, pace func() error) (int, error) {
	const paceBytes = 256 << 10
	if !bytes.HasPrefix(text, []byte("{")) {
		return 0, nil
	}
	depth := 0
	inString := false
	escaped := false
	for i, c := range text {
		if i%paceBytes == 0 {
			if err := pace(); err != nil {
				return 0, err
			}
		}
		switch {
		case escaped:
			escaped = false
		case c == '"':
			inString = !inString
		case inString:
			escaped = c == '\\'
		case c == '{':
			depth++
		case c == '}':
			depth--
			if depth == 0 {
				return i + 1, nil
			}
		}
	}
	return 0, nil
}

// argumentsOf returns the arguments of a call, given those that the SDK has found.
func (c caller) argumentsOf(found json.RawMessage) json.RawMessage {
	if c.arguments != nil && string(found) == argumentsPlaceholder {
		return c.arguments
	}
	return found
}
