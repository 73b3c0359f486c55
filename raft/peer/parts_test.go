package peer

import (
	"bytes"
	"context"
	"errors"
	"io"
	"sync"
	"testing"
)

var pattern = sync.OnceValue(func() []byte {
	var body []byte
	for i := range uint64(12 << 20 / 256) {
		body = append(body, bytes.Repeat(encodeWindow(int(i)), 64)...)
	}
	return body
})

// large is a request that does not fit into a frame.
func large(sizeBytes int) []byte { return pattern()[:sizeBytes] }

// bounds starts a listener with a limit for requests. The method "whole" answers with the length of the request, then
// with that of each frame that follows.
func bounds(t *testing.T, a *Authority, maxRequestBytes int64) *Listener {
	t.Helper()
	l, err := Listen(ListenerConfig{Address: "127.0.0.1:0", Identity: identity(t, a, "server"),
		Member: func(string) bool { return true }, MaxRequestBytes: maxRequestBytes})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	l.HandleStream("whole", Member, func(ctx context.Context, _ string, s *ServerStream) error {
		if !bytes.Equal(s.Request(), large(len(s.Request()))) {
			return Fail("torn", "a request of %d bytes is not what was sent", len(s.Request()))
		}
		if err := s.Send(encodeWindow(len(s.Request()))); err != nil {
			return err
		}
		for {
			switch next, err := s.Receive(ctx); {
			case errors.Is(err, io.EOF):
				return nil
			case err != nil:
				return err
			default:
				if err := s.Send(encodeWindow(len(next))); err != nil {
					return err
				}
			}
		}
	})
	return l
}

func TestRequest_OfAnySizeArrivesWhole(t *testing.T) {
	home := authority(t, "home")
	l := bounds(t, home, 0)
	c := client(t, identity(t, home, "member"), l.Addr().String())
	for _, size := range []int{MaxFrameBytes, MaxFrameBytes + 1, 11<<20 + 7} {
		s, err := c.Stream(bounded(t), "server", Work, "whole", large(size), true)
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(s.Send([]byte("after it")), s.CloseSend()); err != nil {
			t.Fatal(err)
		}
		for _, want := range []int{size, len("after it")} {
			if said, err := s.Receive(); err != nil || !bytes.Equal(said, encodeWindow(want)) {
				t.Fatalf("%d bytes: received %x, %v; want the length", want, said, err)
			}
		}
		if _, err := s.Receive(); !errors.Is(err, io.EOF) {
			t.Fatalf("after the last frame: error %v, want io.EOF", err)
		}
		s.Close()
	}
}

// TestRequest_LargeOnesTakeTurns sends more large requests at once than the node accepts together.
func TestRequest_LargeOnesTakeTurns(t *testing.T) {
	home := authority(t, "home")
	l := bounds(t, home, 10<<20)
	c := client(t, identity(t, home, "member"), l.Addr().String())
	var asking sync.WaitGroup
	for range 3 {
		asking.Go(func() {
			s, err := c.Stream(bounded(t), "server", Work, "whole", large(9<<20), false)
			if err != nil {
				t.Error(err)
				return
			}
			defer s.Close()
			if said, err := s.Receive(); err != nil || !bytes.Equal(said, encodeWindow(9<<20)) {
				t.Errorf("received %x, %v; want the length", said, err)
			}
		})
	}
	asking.Wait()
	if l.large.Acquire(bounded(t), 10<<20) != nil { // a handler ends after its answer was sent
		t.Error("the space of a finished request was not released")
	}
}

func TestRequest_TooLargeIsRefused(t *testing.T) {
	home := authority(t, "home")
	l := bounds(t, home, 10<<20)
	c := client(t, identity(t, home, "member"), l.Addr().String())
	s, err := c.Stream(bounded(t), "server", Work, "whole", large(10<<20+1), false)
	if err == nil {
		defer s.Close()
		_, err = s.Receive()
	}
	if !errors.Is(err, ErrTooLarge) || !errors.Is(err, ErrNotTaken) {
		t.Fatalf("a request that is too large: error %v, want ErrTooLarge and ErrNotTaken", err)
	}
	if _, err := c.Call(bounded(t), "server", Work, "nothing", large(9<<20)); CodeOf(err) != CodeUnknownMethod {
		t.Fatalf("a large request to an unknown method: error %v, want code %q", err, CodeUnknownMethod)
	}
}
