package running

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

func TestAwaitClient_EndsABlockedWriteAfterAKill(t *testing.T) {
	for readsAfter, want := range map[time.Duration]error{time.Hour: os.ErrDeadlineExceeded, time.Minute + hangUpAfter/2: nil} {
		synctest.Test(t, func(t *testing.T) {
			table, tenant := NewTable(Config{MemoryBytes: 1 << 20}), tenancy.IDFromNumber(1)
			_, q, err := table.Begin(t.Context(), Spec{Tenant: tenant})
			if err != nil {
				t.Fatal(err)
			}
			defer q.End()
			server, client := net.Pipe()
			defer server.Close()
			load := table.Load(t.Context(), Owner{Tenant: tenant})
			defer load.Release()
			load.SendsTo(server)
			load.Deliver(q)
			time.AfterFunc(time.Minute, func() { table.Kill(q.number, errors.New("killed")) })
			defer time.AfterFunc(readsAfter, func() { _, _ = io.Copy(io.Discard, client) }).Stop()
			began, resume := time.Now(), load.AwaitClient()
			_, err = server.Write([]byte("row"))
			if resume(); !errors.Is(err, want) || time.Since(began) > time.Minute+time.Second {
				t.Errorf("got %v after %v, want %v", err, time.Since(began), want)
			}
		})
	}
}
