package apitest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"

	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/raft/peer"
)

// errCut is the error of every connection over a cut link.
var errCut = errors.New("link cut by the test")

// Links are the connections between the nodes of a test cluster, by the nodes' names. They carry Raft, the peer
// channel and gossip.
type Links struct {
	mu       sync.Mutex
	nodes    int                // guarded by mu
	owner    map[string]string  // guarded by mu: address → name
	isolated map[string]bool    // guarded by mu
	open     map[*link]bool     // guarded by mu
	letters  map[string]*Letter // guarded by mu, by the sender's name
	frozen   sync.Map           // by name
	sent     atomic.Int64
	reach    peer.Dial // the underlying network
}

func newLinks(network *Network) *Links {
	return &Links{reach: network.dial(), owner: map[string]string{}, isolated: map[string]bool{}, open: map[*link]bool{}, letters: map[string]*Letter{}}
}

// addNode names another node, and gives it the ports that it has on a network in memory.
func (l *Links) addNode() provision.NodeSpec {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.nodes++
	return provision.NodeSpec{Name: fmt.Sprintf("n%d", l.nodes), Host: "127.0.0.1", PeerPort: 1006 + 10*l.nodes}
}

// own notes the addresses at which other nodes reach a node.
func (l *Links) own(name string, addresses ...string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, address := range addresses {
		l.owner[address] = name
	}
}

func (l *Links) ownerOf(address string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.owner[address]
}

// dial returns a node's raft.Config.Dial.
func (l *Links) dial(from string) peer.Dial {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		to := l.ownerOf(address)
		if l.cut(from, to) {
			return nil, errCut
		}
		connection, err := l.reach(ctx, network, address)
		if err != nil {
			return nil, err
		}
		made := &link{Conn: connection, links: l, from: from, to: to, closed: make(chan struct{})}
		l.mu.Lock()
		l.open[made] = true
		l.mu.Unlock()
		if l.cut(from, to) { // cut while dialing: nobody else would close it
			_ = made.Close()
			return nil, errCut
		}
		return made, nil
	}
}

func (l *Links) cut(from, to string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return from != to && (l.isolated[from] || l.isolated[to])
}

// Isolate cuts all links of a node, in both directions, until Heal. It also cancels the node's LoseAnswers.
func (l *Links) Isolate(name string) {
	l.mu.Lock()
	l.isolated[name] = true
	delete(l.letters, name)
	l.mu.Unlock()
	l.close(func(k *link) bool { return k.from == name || k.to == name })
}

// Freeze loses all that is sent to a node or by it, for good, and closes no connection.
func (l *Links) Freeze(name string) { l.frozen.Store(name, true) }

// Sent returns how many messages nodes have written to the connections that they opened: requests, but not their answers.
func (l *Links) Sent() int64 { return l.sent.Load() }

// Heal lets a node connect again.
func (l *Links) Heal(name string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.isolated, name)
}

// Sever closes the connections that one node has opened to another. New ones can be opened at once.
func (l *Links) Sever(from, to string) {
	l.close(func(k *link) bool { return k.from == from && k.to == to })
}

func (l *Links) close(chosen func(*link) bool) {
	l.mu.Lock()
	var cut []*link
	for k := range l.open {
		if chosen(k) {
			cut = append(cut, k)
		}
	}
	l.mu.Unlock()
	for _, k := range cut {
		_ = k.Close() // an error makes no difference here
	}
}

// Letter is a large message whose answer is lost.
type Letter struct {
	sizeBytes int
	// Answered is closed when the first answer has been swallowed, so the message has been received.
	Answered chan struct{}
	once     sync.Once
}

// LoseAnswers loses, from now on, the answers on each connection on which the node sends a message of sizeBytes or more.
func (l *Links) LoseAnswers(from string, sizeBytes int) *Letter {
	l.mu.Lock()
	defer l.mu.Unlock()
	letter := &Letter{sizeBytes: sizeBytes, Answered: make(chan struct{})}
	l.letters[from] = letter
	return letter
}

func (l *Links) letter(from string) *Letter {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.letters[from]
}

// link is one connection, at the side that opened it.
type link struct {
	net.Conn
	links    *Links
	from, to string
	closing  sync.Once
	closed   chan struct{}

	mu     sync.Mutex
	sent   int     // guarded by mu: bytes written since the last read
	letter *Letter // guarded by mu: set once it has carried one; its answers are lost
}

// Write implements net.Conn.
func (k *link) Write(data []byte) (int, error) {
	k.links.sent.Add(1)
	for _, name := range []string{k.from, k.to} {
		if _, frozen := k.links.frozen.Load(name); frozen {
			return len(data), nil
		}
	}
	letter := k.links.letter(k.from)
	k.mu.Lock()
	k.sent += len(data)
	if letter != nil && k.sent >= letter.sizeBytes {
		k.letter = letter
	}
	k.mu.Unlock()
	return k.Conn.Write(data)
}

// Read implements net.Conn.
func (k *link) Read(into []byte) (int, error) {
	read, err := k.Conn.Read(into)
	k.mu.Lock()
	letter := k.letter
	k.sent = 0
	k.mu.Unlock()
	if letter == nil || err != nil {
		return read, err
	}
	letter.once.Do(func() { close(letter.Answered) })
	<-k.closed
	return 0, errCut
}

// Close implements net.Conn.
func (k *link) Close() error {
	k.links.mu.Lock()
	delete(k.links.open, k)
	k.links.mu.Unlock()
	k.closing.Do(func() { close(k.closed) })
	return k.Conn.Close()
}
