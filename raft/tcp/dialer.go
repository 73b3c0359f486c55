package tcp

import (
	"context"
	"net"
)

type (
	dialer    = func(ctx context.Context, network, address string) (net.Conn, error)
	dialerKey struct{}
)

// WithDialer returns a context in which Dial and the commands connect through dial, such as to a network in memory.
func WithDialer(ctx context.Context, dial dialer) context.Context {
	return context.WithValue(ctx, dialerKey{}, dial)
}

// DialerOr returns a function that connects through the dialer of its context, and without one through plain.
func DialerOr(plain dialer) dialer {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		if dial, ok := ctx.Value(dialerKey{}).(dialer); ok {
			return dial(ctx, network, address)
		}
		return plain(ctx, network, address)
	}
}
