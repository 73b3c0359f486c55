package tcp

import (
	"errors"
	"io"
	"net"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"

	"golang.org/x/sys/unix"
)

// maxCallBytes bounds what one system call copies, since the garbage collector has to wait for it.
const maxCallBytes = 128 << 10

// maxStreak is how many reads of a connection may find data at once before its goroutine yields. A goroutine that never waits
// lets no thread look at the other sockets, for up to 20 ms, though a processor may be idle. Yielding wakes that one.
const maxStreak = 4

// conn reads and writes without telling the scheduler.
type conn struct {
	Conn
	socket  syscall.RawConn
	in, out transfer
	streak  atomic.Uint32 // reads since the last one that had to wait
}

// transfer is the read or the write in progress.
type transfer struct {
	try func(fd uintptr) (over bool) // made once, since a closure for each call would be allocated

	mu    sync.Mutex // guards all below
	data  []byte
	done  int
	errno syscall.Errno
}

func adopt(plain net.Conn) (net.Conn, error) {
	accepted, isTCP := plain.(*net.TCPConn)
	if !isTCP {
		return plain, nil
	}
	socket, err := accepted.SyscallConn()
	if err != nil {
		return nil, errors.Join(err, plain.Close())
	}
	c := &conn{Conn: accepted, socket: socket}
	c.in.try, c.out.try = c.tryRead, c.out.tryWrite
	return c, nil
}

// Read implements net.Conn.
func (c *conn) Read(into []byte) (int, error) {
	if len(into) == 0 {
		return c.Conn.Read(into)
	}
	n, err := c.run("read", &c.in, into, c.socket.Read)
	if n == 0 && err == nil {
		return 0, io.EOF
	}
	if c.streak.Add(1)%maxStreak == 0 {
		runtime.Gosched()
	}
	return n, err
}

// Write implements net.Conn.
func (c *conn) Write(data []byte) (int, error) {
	return c.run("write", &c.out, data, c.socket.Write)
}

// run makes a transfer. poll calls try again whenever the socket is ready, until it is over. Errors are those of package net.
func (c *conn) run(op string, t *transfer, data []byte, poll func(try func(uintptr) bool) error) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.data = data
	t.done = 0
	t.errno = 0
	err := poll(t.try)
	t.data = nil
	if err == nil && t.errno == 0 {
		return t.done, nil
	}
	if waiting, failed := errors.AsType[*net.OpError](err); failed {
		err = waiting.Err
	} else if err == nil {
		err = os.NewSyscallError(op, t.errno)
	}
	return t.done, &net.OpError{Op: op, Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: err}
}

func (c *conn) tryRead(fd uintptr) (over bool) {
	over = c.in.call(receive, fd) != syscall.EAGAIN
	if !over {
		c.streak.Store(0)
	}
	return over
}

func (t *transfer) tryWrite(fd uintptr) (over bool) {
	for t.done < len(t.data) {
		if errno := t.call(send, fd); errno != 0 {
			return errno != syscall.EAGAIN
		}
	}
	return true
}

// call moves the next bytes.
func (t *transfer) call(move func(fd uintptr, data []byte) (int, syscall.Errno), fd uintptr) syscall.Errno {
	next := t.data[t.done:min(len(t.data), t.done+maxCallBytes)]
	n, errno := move(fd, next)
	for errno == syscall.EINTR {
		n, errno = move(fd, next)
	}
	t.errno = errno
	if errno == 0 {
		t.done += n
	}
	return errno
}

// PeerClosed reports whether the other end has closed a connection of this package, although not all that it sent has been read.
func PeerClosed(plain net.Conn) (closed bool) {
	if c, adopted := plain.(*conn); adopted {
		_ = c.socket.Control(func(fd uintptr) { // it fails only if this end is closed
			ready, _ := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLRDHUP}}, 0)
			closed = ready > 0
		})
	}
	return closed
}
