package tcp

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/net/nettest"
)

func pair(t *testing.T) (dialled, accepted net.Conn) {
	listener, err := Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	if dialled, err = Dial(t.Context(), "tcp", listener.Addr().String()); err != nil {
		t.Fatal(err)
	}
	if accepted, err = listener.Accept(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = dialled.Close(), accepted.Close() })
	return dialled, accepted
}

func TestConn_IsANetConn(t *testing.T) {
	nettest.TestConn(t, func() (net.Conn, net.Conn, func(), error) {
		a, b := pair(t)
		return a, b, func() { _, _ = a.Close(), b.Close() }, nil
	})
}

func TestConn_WritesMoreThanTheSocketHolds(t *testing.T) {
	a, b := pair(t)
	sent := make([]byte, 32<<20)
	rand.Read(sent)
	var writing sync.WaitGroup
	defer writing.Wait()
	writing.Go(func() {
		if n, err := a.Write(sent); n != len(sent) || err != nil {
			t.Errorf("wrote %d of %d bytes: %v", n, len(sent), err)
		}
		if err := a.(Conn).CloseWrite(); err != nil {
			t.Error(err)
		}
	})
	if got, err := io.ReadAll(b); err != nil || !bytes.Equal(got, sent) {
		t.Errorf("read %d bytes and error %v, want the %d that were sent", len(got), err, len(sent))
	}
}

// net/http and crypto/tls tell errors apart by their operation and cause.
func TestConn_FailsLikePackageNet(t *testing.T) {
	want := func(err error, op string, causes ...error) {
		t.Helper()
		failed, ok := err.(*net.OpError)
		for _, cause := range causes {
			if ok && failed.Op == op && errors.Is(err, cause) {
				return
			}
		}
		t.Errorf("got %v, want a %s that failed with one of %v", err, op, causes)
	}
	a, b := pair(t)
	one := make([]byte, 1)
	if err := a.SetReadDeadline(time.Unix(1, 0)); err != nil {
		t.Fatal(err)
	}
	_, err := a.Read(one)
	want(err, "read", os.ErrDeadlineExceeded)
	if err := b.Close(); err != nil {
		t.Fatal(err)
	}
	_, err = b.Read(one)
	want(err, "read", net.ErrClosed)
	for err = nil; err == nil; {
		_, err = a.Write(one)
	}
	want(err, "write", syscall.EPIPE, syscall.ECONNRESET)
}
