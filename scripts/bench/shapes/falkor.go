package shapes

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/scripts/bench/peer"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// falkor is FalkorDB on one thread, with Nexus's indexes. It does not sync its writes.
type falkor struct {
	setUp  peer.FalkorDB
	server *peer.Server // nil after a start that has failed
	conn   peer.Redis
	// overran is true if a query has gone on beyond its limit. The next one needs a new server.
	overran bool
}

// overrun is how long a query may ignore its time limit.
const overrun = 2 * time.Second

func falkorAt(programs string) starter {
	return func(ctx context.Context, folder string, d *dataset, _ string) (engine, error) {
		f := &falkor{setUp: peer.FalkorDB{Programs: programs, Data: folder, Settings: []string{
			"THREAD_COUNT", "1", "OMP_THREAD_COUNT", "1", "RESULTSET_SIZE", "-1",
			"TIMEOUT_MAX", fmt.Sprint(loadLimit.Milliseconds()), "QUERY_MEM_CAPACITY", fmt.Sprint(4 << 30),
		}}}
		if err := f.start(ctx); err != nil {
			return nil, err
		}
		if err := f.load(ctx, d); err != nil {
			f.close()
			return nil, err
		}
		return f, nil
	}
}

func (f *falkor) start(ctx context.Context) error {
	server, err := f.setUp.Start(ctx)
	if err != nil {
		return err
	}
	if f.conn, err = server.DialRedis(); err != nil {
		return errors.Join(err, server.Close())
	}
	f.server = server
	return nil
}

func (f *falkor) pid() int { return f.server.Processes()[0] }

func (f *falkor) version() string { return f.server.Version }

func (f *falkor) close() {
	if f.server != nil {
		_, _ = f.conn.Close(), f.server.Close() // it may have ended
		f.server = nil
	}
}

// The types of GRAPH.BULK.
const bulkText, bulkInteger = 3, 4

// load sends each table with GRAPH.BULK, which numbers nodes in the order in which they come.
func (f *falkor) load(ctx context.Context, d *dataset) error {
	first, nodes, indexes := map[*table]int{}, 0, d.indexes
	for i, t := range d.tables {
		body := binary.LittleEndian.AppendUint32(append([]byte(t.name), 0), uint32(len(t.columns)))
		for _, c := range t.columns {
			body = append(append(body, c.key...), 0)
		}
		for row := range t.rows {
			if t.from != nil {
				body = binary.LittleEndian.AppendUint64(body, uint64(first[t.from]+t.ends[row][0]))
				body = binary.LittleEndian.AppendUint64(body, uint64(first[t.to]+t.ends[row][1]))
			}
			for _, c := range t.columns {
				switch v := c.value(row).(type) {
				case string:
					body = append(append(append(body, bulkText), v...), 0)
				case int64:
					body = binary.LittleEndian.AppendUint64(append(body, bulkInteger), uint64(v))
				}
			}
		}
		words := []string{"GRAPH.BULK", "g", "0", strconv.Itoa(t.rows), "0", "1", string(body)}
		if t.from == nil {
			words = []string{"GRAPH.BULK", "g", strconv.Itoa(t.rows), "0", "1", "0", string(body)}
			first[t], nodes, indexes = nodes, nodes+t.rows, append(indexes, [2]string{t.name, "id"})
		}
		if i == 0 {
			words = append([]string{"GRAPH.BULK", "g", "BEGIN"}, words[2:]...)
		}
		if _, err := f.conn.Do(words...); err != nil {
			return err
		}
	}
	for _, index := range indexes {
		if _, err := f.ask(ctx, "CREATE INDEX FOR (n:"+index[0]+") ON (n."+index[1]+")", nil, loadLimit); err != nil {
			return err
		}
	}
	if err := f.awaitIndexes(ctx); err != nil {
		return err
	}
	_, err := f.conn.Do("SAVE")
	return err
}

func (f *falkor) awaitIndexes(ctx context.Context) error {
	return cluster.Until(ctx, "FalkorDB's indexes", func() (bool, error) {
		rows, err := f.ask(ctx, "CALL db.indexes() YIELD status WHERE status <> 'OPERATIONAL' RETURN status", nil, loadLimit)
		return len(rows) == 0, err
	})
}

func (f *falkor) ask(_ context.Context, text string, set parameters, limit time.Duration) ([][]string, error) {
	if set != nil {
		for name, v := range set {
			text = name + "=" + peer.Literal(v) + " " + text
		}
		text = "CYPHER " + text
	}
	if err := f.conn.SetDeadline(time.Now().Add(limit + overrun)); err != nil {
		return nil, err
	}
	rows, err := f.conn.Do("GRAPH.QUERY", "g", text, "TIMEOUT", fmt.Sprint(limit.Milliseconds()))
	if f.overran = errors.Is(err, os.ErrDeadlineExceeded); f.overran || err != nil && strings.Contains(err.Error(), "timed out") {
		return nil, errTimeLimit
	}
	return plainRows(rows), err
}

// restart starts a server from the saved graph if the last query has not ended.
func (f *falkor) restart(ctx context.Context) error {
	if !f.overran {
		return nil
	}
	f.close()
	if err := f.start(ctx); err != nil {
		return err
	}
	return f.awaitIndexes(ctx)
}
