package peer

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"sync"

	"github.com/hivellm/nexus/raft/tcp"
)

// Class keeps control calls (read rounds, status) from waiting behind forwarded work.
type Class uint8

const (
	// Control is for the cluster's own calls.
	Control Class = iota
	// Work is for client requests.
	Work
	classes
)

// ClientConfig is what [NewClient] needs.
type ClientConfig struct {
	Identity Identity
	Gate     Gate
	Address  func(nodeID string) (string, bool) // current address of a node
	Dial     Dial                               // nil: package tcp's
}

// Client calls other nodes. All methods may be called from any goroutine.
type Client struct {
	config  ClientConfig
	running sync.WaitGroup
	mu      sync.Mutex
	links   map[string]*[classes]*link // guarded by mu, by node id; one per node that was ever called
	open    map[*conn]struct{}         // guarded by mu
	closed  bool                       // guarded by mu
}

// NewClient returns a client without connections.
func NewClient(config ClientConfig) *Client {
	if config.Dial == nil {
		config.Dial = tcp.Dial
	}
	return &Client{config: config, links: map[string]*[classes]*link{}, open: map[*conn]struct{}{}}
}

// DialTLS opens a connection for one of the protocols and returns it with the other node's id. An empty wantNode
// accepts any node of the cluster. Raft's streams use it.
func (c *Client) DialTLS(ctx context.Context, address, wantNode, protocol string) (*tls.Conn, string, error) {
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	raw, err := c.config.Dial(ctx, "tcp", address)
	if err != nil {
		return nil, "", err
	}
	secured := tls.Client(raw, clientConfig(c.config.Identity, wantNode, protocol, c.config.Gate))
	if err := secured.HandshakeContext(ctx); err != nil {
		_ = raw.Close() // the handshake's error matters more
		return nil, "", fmt.Errorf("handshake with peer %s: %w", address, err)
	}
	return secured, nodeOf(secured), nil
}

// Call sends a request to a node and waits for its result.
func (c *Client) Call(ctx context.Context, nodeID string, class Class, method string, body []byte) ([]byte, error) {
	stream, err := c.begin(ctx, nodeID, class, method, body, true)
	if err != nil {
		return nil, err
	}
	return stream.result()
}

// Stream opens a stream to a node. The caller must close it. If sends is true, the caller may Send frames until
// CloseSend.
func (c *Client) Stream(ctx context.Context, nodeID string, class Class, method string, body []byte, sends bool) (*Stream, error) {
	return c.begin(ctx, nodeID, class, method, body, !sends)
}

// CallAddress makes one call on a new connection to an address, and returns the id of the node that answered.
func (c *Client) CallAddress(ctx context.Context, address, method string, body []byte) (nodeID string, result []byte, err error) {
	fresh, err := c.dial(ctx, address, "")
	if err != nil {
		return "", nil, notTaken("dial "+address, err)
	}
	defer fresh.close()
	stream, err := begin(ctx, fresh, nil, method, body, true)
	if err != nil {
		return fresh.node, nil, notTaken("call "+method, err)
	}
	result, err = stream.result()
	return fresh.node, result, err
}

// CloseConnections closes every connection; exchanges in progress fail.
func (c *Client) CloseConnections() { c.CloseNodes(func(string) bool { return true }) }

// CloseNodes closes the connections to the nodes for which chosen returns true.
func (c *Client) CloseNodes(chosen func(nodeID string) bool) {
	c.mu.Lock()
	open := make([]*conn, 0, len(c.open))
	for connection := range c.open {
		if chosen(connection.node) {
			open = append(open, connection)
		}
	}
	c.mu.Unlock()
	for _, connection := range open {
		connection.close()
	}
}

// Close closes every connection and waits for their goroutines. Later calls return ErrClosed.
func (c *Client) Close() {
	c.mu.Lock()
	c.closed = true
	c.mu.Unlock()
	c.CloseConnections()
	c.running.Wait()
}

// maxJoins is how often a request is tried on another connection after one was lost or retired.
const maxJoins = 3

func (c *Client) begin(ctx context.Context, nodeID string, class Class, method string, body []byte, noMore bool) (*Stream, error) {
	over := c.linkOf(nodeID, class)
	held := len(inFrame(body))
	if err := over.enter(ctx, held); err != nil {
		return nil, notTaken("reach node "+nodeID, err)
	}
	for attempt := 1; ; attempt++ {
		connection, err := over.connection(ctx, func() (*conn, error) { return c.dialNode(ctx, nodeID) })
		if err == nil {
			var stream *Stream
			if stream, err = begin(ctx, connection, over, method, body, noMore); err == nil {
				return stream, nil
			}
		}
		if !errors.Is(err, errConnectionLost) || attempt == maxJoins {
			over.exit(held)
			return nil, notTaken("reach node "+nodeID, err)
		}
	}
}

func (c *Client) linkOf(nodeID string, class Class) *link {
	c.mu.Lock()
	defer c.mu.Unlock()
	both, found := c.links[nodeID]
	if !found {
		both = &[classes]*link{Control: newLink(), Work: newLink()}
		c.links[nodeID] = both
	}
	return both[class]
}

func (c *Client) dialNode(ctx context.Context, nodeID string) (*conn, error) {
	address, known := c.config.Address(nodeID)
	if !known {
		return nil, fmt.Errorf("no known address for node %s", nodeID)
	}
	return c.dial(ctx, address, nodeID)
}

// dial opens a peer connection and starts its goroutines.
func (c *Client) dial(ctx context.Context, address, wantNode string) (*conn, error) {
	secured, _, err := c.DialTLS(ctx, address, wantNode, ProtocolPeer)
	if err != nil {
		return nil, err
	}
	fresh := newConn(secured)
	c.mu.Lock()
	if c.closed {
		c.mu.Unlock()
		fresh.close()
		return nil, ErrClosed
	}
	c.open[fresh] = struct{}{}
	c.running.Add(1)
	c.mu.Unlock()
	go func() {
		defer c.running.Done()
		fresh.run()
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.open, fresh)
	}()
	return fresh, nil
}
