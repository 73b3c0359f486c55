package tagged

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/value"
)

const head = "\x83\xa2id\x07\xa7command\xa6CYPHER\xa4args"

var malformed = []struct{ arguments, says string }{
	{"", "cut off"},
	{"\x90\x00", "bytes follow"},
	{"\xdd\xff\xff\xff\xff", "beyond its end"},
	{"\x91" + tagBytes + "\xc6\x7f\xff\xff\xff", "beyond its end"},
	{"\x91" + tagStr + "\xa1\xff", "UTF-8"},
	{"\x91" + tagInt + "\xcf\x80\x00\x00\x00\x00\x00\x00\x00", "larger than"},
	{"\x91" + tagInt + "\xc0", "type"},
	{"\x91\x81\xa4Date\x01", "one key"},
	{"\x91" + tagMap + "\x91\x92" + tagNull + tagNull, "must be a Str"},
	{strings.Repeat("\x91"+tagArray, value.MaxNesting+2) + "\x90", "nested"},
}

func TestReadArguments_NamesWhatIsWrong(t *testing.T) {
	for _, c := range malformed {
		if _, err := ReadArguments([]byte(c.arguments), nil); !errors.Is(err, ErrMalformed) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%.40q: got %v, want %q", c.arguments, err, c.says)
		}
	}
}

func TestReadArguments_CanBeInterrupted(t *testing.T) {
	enough := errors.New("enough")
	if _, err := ReadArguments(encode(make([]value.Value, value.LookEvery)), func() error { return enough }); err != enough {
		t.Errorf("got %v", err)
	}
}

func TestReadHead_TakesAMapOrAList(t *testing.T) {
	for _, message := range []string{head, "\x93\x07\xa6CYPHER"} {
		if got, err := ReadHead([]byte(message + "\x90")); err != nil || got != (Head{7, "CYPHER", len(message)}) {
			t.Errorf("%q: got %+v, %v", message, got, err)
		}
	}
}

func encode(arguments []value.Value) []byte {
	var w Writer
	w.List(arguments)
	return w.Bytes[len(tagArray):]
}

// What can be read is the same after it was written and read again.
func FuzzRequest(f *testing.F) {
	for _, c := range malformed {
		f.Add([]byte(head + c.arguments))
	}
	all, _ := value.FromJSON([]byte(`[null,true,-33,128,4294967296,1.5,"a text of more than thirty-one bytes",{"a":[{}]}]`))
	f.Add(append([]byte(head), encode([]value.Value{all, value.Bytes([]byte{0})})...))
	f.Fuzz(func(t *testing.T, message []byte) {
		h, err := ReadHead(message)
		if err != nil {
			return
		}
		first, err := ReadArguments(message[h.Size:], nil)
		if err != nil {
			return
		}
		second, err := ReadArguments(encode(first), nil)
		if err != nil || !bytes.Equal(value.AppendJSON(nil, value.List(first)), value.AppendJSON(nil, value.List(second))) {
			t.Errorf("read %v, then %v, %v", first, second, err)
		}
	})
}
