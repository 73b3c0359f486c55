package peer

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/hivellm/nexus/cmd/nexus/bench"
	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// inSQL has the statements by their names. $1 is the parameter $id, or else each is an array of a column of $rows.
// Items have a generated primary key, as nodes can be found by their ids, and no other index.
var inSQL = map[string]struct {
	text    string
	columns []string
}{
	"tables": {text: `CREATE SCHEMA bench
		CREATE TABLE person (id bigint NOT NULL, name text, age int, city text)
		CREATE TABLE knows (source bigint, target bigint, PRIMARY KEY (source, target))
		CREATE TABLE item (id bigint, name text, key bigserial PRIMARY KEY)`},
	"index-people": {text: "CREATE UNIQUE INDEX ON person (id)"},
	"fill-people":  {"INSERT INTO person SELECT * FROM unnest($1::bigint[], $2::text[], $3::int[], $4::text[])", []string{"id", "name", "age", "city"}},
	"fill-knows":   {"INSERT INTO knows SELECT * FROM unnest($1::bigint[], $2::bigint[])", []string{"source", "target"}},
	"vacuum":       {text: "VACUUM ANALYZE person, knows"},
	"point":        {text: "SELECT name FROM person WHERE id = $1"},
	"hop1":         {text: "SELECT q.name FROM knows a JOIN person q ON q.id = a.target WHERE a.source = $1"},
	"hop2":         {text: "SELECT count(DISTINCT b.target) FROM knows a JOIN knows b ON b.source = a.target WHERE a.source = $1"},
	"hop3": {text: `SELECT count(DISTINCT c.target) FROM knows a JOIN knows b ON b.source = a.target JOIN knows c ON c.source = b.target
		WHERE a.source = $1`},
	"create":   {text: "INSERT INTO item VALUES ($1, 'a single one')"},
	"update":   {text: "UPDATE person SET age = age + 1 WHERE id = $1"},
	"ages":     {text: "SELECT sum(age) FROM person"},
	"unwind":   {"INSERT INTO item SELECT unnest($1::bigint[]), unnest($2::text[])", []string{"id", "name"}},
	"range":    {text: "INSERT INTO item (id) SELECT $1::bigint + generate_series(1, 1000)"},
	"count":    {text: "SELECT count(*) FROM item"},
	"standbys": {text: "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'"},
}

// StartPostgres starts a server of the programs in a folder, with a number of standbys. Its settings are the defaults, by which
// commits are synced, but that it knows its data to be in memory and plans a prepared statement once. A commit also waits until
// half of the standbys have synced it, so that a majority has it.
func StartPostgres(ctx context.Context, programs string, standbys int) (*Server, error) {
	return start(ctx, 1+standbys, func(ctx context.Context, s *Server, addresses []string) (err error) {
		program, data, password := filepath.Join(programs, "postgres"), filepath.Join(s.dir, "data"), rand.Text()
		if s.Version, err = versionOf(ctx, program); err != nil {
			return err
		}
		passwordFile := filepath.Join(s.dir, "password") // only the folder's owner gets at it
		if err := os.WriteFile(passwordFile, []byte(password), 0o644); err != nil {
			return err
		}
		s.stop = syscall.SIGQUIT // which ends its children too
		quorum := ""
		if standbys > 0 {
			quorum = fmt.Sprintf("ANY %d (*)", (standbys+1)/2)
		}
		create := cluster.Child(filepath.Join(programs, "initdb"), "-D", data, "-U", "bench", "-A", "password", "--pwfile", passwordFile, "--no-locale")
		if err := s.launchPostgres(create, program, data, addresses[0], quorum); err != nil {
			return err
		}
		s.Dial = func(int) (load.Conn, error) { return dialPostgres(addresses[0], password) }
		s.settle = func(ctx context.Context, conn load.Conn) error {
			return bench.Send(ctx, conn, []load.Statement{{Name: "vacuum"}})
		}
		if _, err := s.await(ctx, 0, load.Statement{Name: "standbys"}); err != nil {
			return err
		}
		for i, address := range addresses[1:] {
			own := fmt.Sprint(data, i)
			clone := cluster.Child(filepath.Join(programs, "pg_basebackup"), "-D", own, "-R", "-c", "fast", "-d", "postgresql://bench@"+addresses[0])
			clone.Env = append(os.Environ(), "PGPASSWORD="+password)
			if err := s.launchPostgres(clone, program, own, address, ""); err != nil {
				return err
			}
		}
		err = cluster.Until(ctx, "the standbys", func() (bool, error) {
			rows, err := s.await(ctx, 0, load.Statement{Name: "standbys"})
			return err == nil && rows[0][0] == strconv.Itoa(standbys), err
		})
		if err != nil {
			return err
		}
		_, err = s.await(ctx, 0, load.Statement{Name: "tables"})
		return err
	})
}

// launchPostgres runs the command that creates a data directory, and starts a server on it.
func (s *Server) launchPostgres(create *exec.Cmd, program, data, address, quorum string) error {
	host, port, _ := strings.Cut(address, ":")
	serve := cluster.Child(program, "-D", data, "-h", host, "-p", port, "-k", "", "-c", "shared_buffers=512MB", "-c", "random_page_cost=1.1",
		"-c", "plan_cache_mode=force_generic_plan", "-c", "synchronous_standby_names="+quorum)
	if err := unprivileged(s.dir, create, serve); err != nil {
		return err
	}
	if out, err := create.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", filepath.Base(create.Path), err, out)
	}
	return s.launch(serve)
}

// unprivileged gives a folder and commands to the user nobody if this is root, as whom PostgreSQL does not run.
func unprivileged(dir string, commands ...*exec.Cmd) error {
	if os.Geteuid() != 0 {
		return nil
	}
	nobody, err := user.Lookup("nobody")
	if err != nil {
		return err
	}
	uid, badUser := strconv.Atoi(nobody.Uid)
	gid, badGroup := strconv.Atoi(nobody.Gid)
	if err := errors.Join(badUser, badGroup); err != nil {
		return err
	}
	for _, command := range commands {
		command.SysProcAttr.Credential = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
	}
	return os.Chown(dir, uid, gid)
}

// sqlOf returns a statement in SQL, and its parameters as text.
func sqlOf(s load.Statement) (text string, parameters []string, err error) {
	sql, known := inSQL[s.Name]
	if !known {
		return "", nil, errUnknown(s)
	}
	if id, numbered := s.Parameters["id"]; numbered {
		return sql.text, []string{Literal(id)}, nil
	}
	rows, _ := s.Parameters["rows"].([]bench.Row)
	for _, column := range sql.columns {
		parameters = append(parameters, "{"+join(rows, func(row bench.Row) string { return Literal(row[column]) })+"}")
	}
	return sql.text, parameters, nil
}
