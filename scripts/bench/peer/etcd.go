package peer

import (
	"bytes"
	"context"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// StartEtcd starts three members of the program in a folder. Clients are spread over them, and share one connection to
// each as those of etcd's own library do.
func StartEtcd(ctx context.Context, programs string) (*Server, error) {
	return start(ctx, 2*members, func(ctx context.Context, s *Server, addresses []string) (err error) {
		program := filepath.Join(programs, "etcd")
		if s.Version, err = versionOf(ctx, program); err != nil {
			return err
		}
		var all []string
		for i, address := range addresses[members:] {
			all = append(all, fmt.Sprintf("m%d=http://%s", i, address))
		}
		var channels [members]*grpc.ClientConn
		for i := range members {
			name, peers, _ := strings.Cut(all[i], "=")
			clients := "http://" + addresses[i]
			err := s.launch(cluster.Child(program, "--name", name, "--data-dir", filepath.Join(s.dir, name), "--initial-cluster", strings.Join(all, ","),
				"--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers, "--listen-client-urls", clients, "--advertise-client-urls", clients,
				"--logger", "zap", "--log-level", "error"))
			if err != nil {
				return err
			}
			channels[i], err = grpc.NewClient("passthrough:///"+addresses[i], grpc.WithNoProxy(), grpc.WithTransportCredentials(insecure.NewCredentials()),
				grpc.WithDefaultCallOptions(grpc.ForceCodec(encoded{})))
			if err != nil {
				return err
			}
			s.closers = append(s.closers, channels[i].Close)
		}
		s.Dial = func(client int) (load.Conn, error) { return newEtcdConn(channels[client%members]), nil }
		for i := range members {
			if _, err := s.await(ctx, i, load.Statement{Name: "count"}); err != nil {
				return err
			}
		}
		return nil
	})
}

// etcdConn is a load.Conn to etcd's service KV.
type etcdConn struct {
	channel  *grpc.ClientConn
	context  context.Context
	deadline *time.Timer // ends the context
	answer   []byte
}

// Fields of PutRequest, RangeRequest and RangeResponse.
const fieldKey, fieldValue, fieldRangeEnd, fieldCountOnly, fieldCount = 1, 2, 2, 9, 4

var (
	etcdPut   = appendField(appendField(nil, fieldKey, "item/"+load.Hole), fieldValue, strings.Repeat("x", valueBytes))
	etcdCount = append(protowire.AppendTag(appendField(appendField(nil, fieldKey, "item/"), fieldRangeEnd, "item0"), fieldCountOnly, protowire.VarintType), 1)
)

func newEtcdConn(channel *grpc.ClientConn) *etcdConn {
	ctx, cancel := context.WithCancel(context.Background())
	return &etcdConn{channel: channel, context: ctx, deadline: time.AfterFunc(time.Hour, cancel)}
}

func (c *etcdConn) Prepare(s load.Statement) (load.Request, error) {
	switch s.Name {
	case "create":
		return load.NewRequest(bytes.Clone(etcdPut)), nil
	case "count":
		return load.NewRequest(etcdCount), nil
	}
	return load.Request{}, errUnknown(s)
}

func (c *etcdConn) Exchange(request []byte) error {
	method := "/etcdserverpb.KV/Put"
	if bytes.Equal(request, etcdCount) {
		method = "/etcdserverpb.KV/Range"
	}
	return c.channel.Invoke(c.context, method, request, &c.answer)
}

// Rows returns the count in an answer.
func (c *etcdConn) Rows(request []byte) ([][]string, error) {
	if err := c.Exchange(request); err != nil {
		return nil, err
	}
	var count uint64
	for rest := c.answer; len(rest) > 0; {
		field, _, size := protowire.ConsumeField(rest)
		if size < 0 {
			return nil, protowire.ParseError(size)
		}
		if field == fieldCount {
			count, _ = protowire.ConsumeVarint(rest[protowire.SizeTag(field):])
		}
		rest = rest[size:]
	}
	return [][]string{{strconv.FormatUint(count, 10)}}, nil
}

func (c *etcdConn) SetDeadline(at time.Time) error {
	c.deadline.Reset(time.Until(at))
	return nil
}

func (c *etcdConn) Close() error { return c.SetDeadline(time.Now()) }

func appendField(dst []byte, field protowire.Number, text string) []byte {
	return protowire.AppendString(protowire.AppendTag(dst, field, protowire.BytesType), text)
}

// encoded is gRPC's codec for messages that are bytes already.
type encoded struct{}

func (encoded) Name() string { return "proto" }

func (encoded) Marshal(message any) ([]byte, error) { return message.([]byte), nil }

func (encoded) Unmarshal(data []byte, into any) error {
	*into.(*[]byte) = data
	return nil
}
