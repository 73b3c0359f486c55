package forward

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/hivellm/nexus/raft/peer"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// heard is a sink that records what it gets.
type heard struct{ columns, rows []string }

func (h *heard) Columns(names []string) error {
	h.columns = append([]string{}, names...)
	return nil
}

func (h *heard) Row(encoded []byte) error {
	h.rows = append(h.rows, string(encoded))
	return nil
}

// channel connects two nodes, one of which serves the method "run".
func channel(t *testing.T, run func(request []byte, sink Sink) (end, failure []byte, err error)) func() *peer.Stream {
	t.Helper()
	home, err := peer.NewAuthority("home")
	if err != nil {
		t.Fatal(err)
	}
	identity := func(node string) peer.Identity {
		certificate, key, err := home.Issue(node, nil)
		if err != nil {
			t.Fatal(err)
		}
		made, err := peer.NewIdentity(certificate, key, home.CertificatePEM())
		if err != nil {
			t.Fatal(err)
		}
		return made
	}
	listener, err := peer.Listen(peer.ListenerConfig{Address: "127.0.0.1:0", Identity: identity("server"),
		Member: func(string) bool { return true }})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	listener.HandleStream("run", peer.Member, func(_ context.Context, _ string, s *peer.ServerStream) error { return Serve(s, run) })
	client := peer.NewClient(peer.ClientConfig{Identity: identity("client"),
		Address: func(string) (string, bool) { return listener.Addr().String(), true }})
	t.Cleanup(client.Close)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	t.Cleanup(cancel)
	return func() *peer.Stream {
		stream, err := client.Stream(ctx, "server", peer.Work, "run", []byte("request"), false)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(stream.Close)
		return stream
	}
}

// rowOf returns a row with at least the given number of bytes; fmt pads to a million at most.
func rowOf(i, bytes int) string {
	number := fmt.Sprint(i)
	return strings.Repeat(" ", max(0, bytes-len(number))) + number
}

// rows returns a handler that sends columns, then a number of rows of a size.
func rows(number, bytes int) func([]byte, Sink) ([]byte, []byte, error) {
	return func(_ []byte, sink Sink) (end, failure []byte, err error) {
		if err := sink.Columns([]string{"a", "b"}); err != nil {
			return nil, nil, err
		}
		for i := range number {
			if err := sink.Row([]byte(rowOf(i, bytes))); err != nil {
				return nil, nil, err
			}
		}
		return []byte("summary"), nil, nil
	}
}

func TestServe_AnswersOfEverySizeArriveWhole(t *testing.T) {
	for _, c := range []struct{ number, bytes int }{{0, 0}, {1, 10}, {1000, 100}, {10, 100_000}, {3, 2 << 20}, {1, partBytes}, {2, partBytes + 1}, {1, peer.MaxFrameBytes + 1}} {
		t.Run(fmt.Sprintf("%d×%d", c.number, c.bytes), func(t *testing.T) {
			var h heard
			end, err := receive(channel(t, rows(c.number, c.bytes))(), &unpacker{sink: &h})
			if err != nil || string(end) != "summary" || strings.Join(h.columns, ",") != "a,b" || len(h.rows) != c.number {
				t.Fatalf("got end %q, error %v, columns %v and %d rows; want columns a and b and %d rows", end, err, h.columns, len(h.rows), c.number)
			}
			for i, row := range h.rows {
				if row != rowOf(i, c.bytes) {
					t.Fatalf("row %d was changed; it has %d bytes", i, len(row))
				}
			}
		})
	}
}

func TestReceive_ReservesALargeRowBeforeItHasArrived(t *testing.T) {
	const rowBytes, allowed = 4 << 20, 3 << 20
	var h heard
	var reserved int64
	full := errors.New("no memory")
	in := &unpacker{sink: &h, grow: func(bytes int64) error {
		if reserved += bytes; reserved > allowed {
			return full
		}
		return nil
	}}
	if _, err := receive(channel(t, rows(1, rowBytes))(), in); err != full || len(h.rows) > 0 || len(in.parts) > allowed/itemCopies {
		t.Errorf("got %v, %d rows and %d bytes of one, want a refusal within the memory", err, len(h.rows), len(in.parts))
	}
}

func TestServe_ASmallAnswerIsOneFrame(t *testing.T) {
	stream := channel(t, rows(5, 10))()
	if _, err := stream.Receive(); err != nil {
		t.Fatal(err)
	}
	if frame, err := stream.Receive(); err != io.EOF {
		t.Fatalf("got a second frame %q and error %v, want EOF", frame, err)
	}
}

func TestServe_AFailureReplacesUnsentRows(t *testing.T) {
	var h heard
	_, err := receive(channel(t, func(request []byte, sink Sink) (end, failure []byte, err error) {
		if _, _, err := rows(2, 10)(request, sink); err != nil {
			return nil, nil, err
		}
		return nil, []byte("no"), nil
	})(), &unpacker{sink: &h})
	var failure *Failure
	if !errors.As(err, &failure) || string(failure.Encoded) != "no" || h.columns != nil || h.rows != nil {
		t.Fatalf("got error %v and %+v, want only the failure", err, h)
	}
}

// TestServe_AFailureAfterARowInParts: the parts of an incomplete row are not part of the failure.
func TestServe_AFailureAfterARowInParts(t *testing.T) {
	var h heard
	_, err := receive(channel(t, func(request []byte, sink Sink) (end, failure []byte, err error) {
		if _, _, err := rows(1, 9<<20)(request, sink); err != nil {
			return nil, nil, err
		}
		return nil, []byte("no"), nil
	})(), &unpacker{sink: &h})
	var failure *Failure
	if !errors.As(err, &failure) || string(failure.Encoded) != "no" || len(h.rows) != 0 {
		t.Fatalf("got error %v and %d rows, want only the failure", err, len(h.rows))
	}
}

// TestServe_RefusesARowThatIsTooLarge: the request did run, and the caller learns that the answer cannot be sent.
func TestServe_RefusesARowThatIsTooLarge(t *testing.T) {
	_, err := receive(channel(t, rows(1, MaxItemBytes+1))(), &unpacker{sink: &heard{}})
	var failure *Failure
	if !errors.Is(err, peer.ErrTooLarge) || errors.Is(err, peer.ErrNotTaken) || errors.As(refusedForSize(err), &failure) {
		t.Fatalf("got %v, want ErrTooLarge for a request that ran", err)
	}
	refusal := refusedForSize(peer.Refuse(peer.CodeTooLarge, "a request of many bytes"))
	if !errors.As(refusal, &failure) || !strings.Contains(failure.TooLarge, "many bytes") {
		t.Fatalf("got %v, want a Failure that names the size", refusal)
	}
}

func TestServe_AnErrorOfRunEndsTheExchangeAsItIs(t *testing.T) {
	_, err := receive(channel(t, func(_ []byte, sink Sink) (end, failure []byte, err error) {
		return nil, nil, peer.Refuse("elsewhere", "not here")
	})(), &unpacker{sink: &heard{}})
	if peer.CodeOf(err) != "elsewhere" || !errors.Is(err, peer.ErrNotTaken) {
		t.Fatalf("got %v, want the error of run, with the code elsewhere", err)
	}
}

// TestTakeFrame_RefusesMalformedFrames, and passes nothing of them on.
func TestTakeFrame_RefusesMalformedFrames(t *testing.T) {
	for name, frame := range map[string]string{
		"an unknown kind": "?\x01x", "columns that are none": string(rune(itemColumns)) + "\x01\xc1", "less than it says": string(rune(itemRow)) + "\x05x",
		"no length": string(rune(itemRow)),
	} {
		var h heard
		if _, done, err := (&unpacker{sink: &h}).takeFrame([]byte(frame)); err == nil || done || h.columns != nil || h.rows != nil {
			t.Errorf("%s: got error %v and %+v, want an error and no output", name, err, h)
		}
	}
}

func FuzzTakeFrame(f *testing.F) {
	p := &packer{}
	for _, item := range []struct {
		kind byte
		body string
	}{{itemColumns, "\x91\xa1a"}, {itemRow, "row"}, {itemEnd, "end"}} {
		if err := p.add(item.kind, []byte(item.body)); err != nil {
			f.Fatal(err)
		}
	}
	f.Add(p.frame)
	f.Add([]byte("r\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"))
	f.Fuzz(func(t *testing.T, frame []byte) {
		var h heard
		_, _, _ = (&unpacker{sink: &h}).takeFrame(frame)
		if total := len(strings.Join(h.rows, "")); total > len(frame) {
			t.Fatalf("got %d bytes of rows from a frame of %d bytes", total, len(frame))
		}
	})
}
