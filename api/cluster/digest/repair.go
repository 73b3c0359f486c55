package digest

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft/peer"
)

const (
	// chunkBytes is how much of a store is sent in one frame.
	chunkBytes = 256 << 10
	// idleLimit is how long a stream may make no progress (R23).
	idleLimit = 10 * time.Second
)

// errIdle ends a stream that makes no progress.
var errIdle = errors.New("the store transfer made no progress")

// job is a repair: the node to fetch from, and the databases that need it.
type job struct {
	source string
	places []fsm.Place
}

// repairs runs one job at a time.
func (k *Keeper) repairs(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case one := <-k.jobs:
			if k.needed(one) {
				k.repair(ctx, one)
			}
		}
	}
}

// needed reports whether one of the job's databases is still damaged. An earlier repair may have fixed them.
func (k *Keeper) needed(one job) bool {
	for _, p := range one.places {
		if errors.Is(k.config.Machine.Integrity().CheckWritable(p.Tenant, p.Database), fsm.ErrDamaged) {
			return true
		}
	}
	return false
}

// repair fetches a whole store and adopts it. If that fails, nothing changes, and the next verdict starts another attempt.
func (k *Keeper) repair(ctx context.Context, one job) {
	k.fetching.Lock()
	defer k.fetching.Unlock()
	logger := k.config.Logger.With("from", one.source, "databases", len(one.places))
	logger.Info("fetching a store from another node, databases in this one are damaged")
	started := time.Now()
	if err := k.fetch(ctx, one); err != nil {
		logger.Error("store repair failed", "error", err.Error())
		return
	}
	k.config.Node.Compactor().Request() // the last snapshot is of the damaged store
	logger.Info("store repaired", "took", time.Since(started))
}

func (k *Keeper) fetch(ctx context.Context, one job) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	request := binary.BigEndian.AppendUint64(nil, k.config.Machine.Applied())
	stream, err := k.config.Node.Stream(ctx, one.source, methodStore, request)
	if err != nil {
		return err
	}
	defer stream.Close()
	idle := time.AfterFunc(idleLimit, func() { cancel(errIdle) })
	defer idle.Stop()
	source := &frames{stream: stream, progress: func() { idle.Reset(idleLimit) }, ended: func() { idle.Stop() }}
	return k.config.Machine.Recovery().Adopt(ctx, source, one.places, k.config.Node.Entries)
}

// frames reads a stream of frames as bytes.
type frames struct {
	stream   *peer.Stream
	progress func()
	ended    func() // called at the end of the stream; the rest is local work
	left     []byte
}

// Read implements io.Reader.
func (f *frames) Read(p []byte) (int, error) {
	for len(f.left) == 0 {
		frame, err := f.stream.Receive()
		if errors.Is(err, io.EOF) {
			f.ended()
			return 0, io.EOF
		}
		if err != nil {
			return 0, err
		}
		f.progress()
		f.left = frame
	}
	n := copy(p, f.left)
	f.left = f.left[n:]
	return n, nil
}

// serveStore streams this node's store, once it has applied the index that the other node asks for.
func (k *Keeper) serveStore(ctx context.Context, _ string, stream *peer.ServerStream) (err error) {
	request := stream.Request()
	if len(request) != 8 {
		return peer.Refuse(peer.CodeRefused, "the index has %d bytes instead of 8", len(request))
	}
	if err := k.config.Machine.WaitApplied(ctx, binary.BigEndian.Uint64(request)); err != nil {
		return err
	}
	source, err := k.config.Machine.Recovery().Stream()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, source.Close()) }()
	chunk := make([]byte, chunkBytes)
	for {
		n, err := io.ReadFull(source, chunk)
		if n > 0 {
			if err := stream.Send(chunk[:n]); err != nil {
				return err
			}
		}
		switch {
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
			return nil
		case err != nil:
			return err
		}
	}
}
