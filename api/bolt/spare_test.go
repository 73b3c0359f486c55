package bolt

import (
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/tenancy"
)

func putSpare(p *spares, cell tenancy.CellID) net.Conn {
	conn, _ := net.Pipe()
	p.put(link{cell: cell, conn: conn})
	return conn
}

func pipeClosed(conn net.Conn) bool {
	synctest.Wait()
	return conn.SetDeadline(time.Time{}) != nil
}

func TestSpares_ExpireBeforeTheOtherCellClosesThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p spares
		older, newer, elsewhere := putSpare(&p, 2), putSpare(&p, 2), putSpare(&p, 3)
		if taken, _ := p.take(2); taken.conn != newer {
			t.Error("the newest connection to the cell was not taken")
		}
		time.Sleep(socket.LoginTimeout - time.Second)
		if !pipeClosed(older) || !pipeClosed(elsewhere) || pipeClosed(newer) {
			t.Error("not exactly the unused connections were closed")
		}
		if _, found := p.take(2); found {
			t.Error("an expired connection was taken")
		}
	})
}

func TestSpares_AreBoundedAndEndWithTheServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p spares
		first, second := putSpare(&p, 2), putSpare(&p, 2)
		for range maxSpares - 1 {
			putSpare(&p, 3)
		}
		if !pipeClosed(first) || pipeClosed(second) {
			t.Error("not exactly the oldest connection made room")
		}
		if p.close(); !pipeClosed(second) || !pipeClosed(putSpare(&p, 2)) {
			t.Error("a connection outlives the server")
		}
	})
}
