package cli

import (
	"encoding/binary"
	"encoding/json"
	"net"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/rogpeppe/go-internal/testscript"
)

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"nexus": Main})
}

// TestSmoke is the one test outside `.ci/long` whose nodes are processes. They run the test binary, so nothing is built.
func TestSmoke(t *testing.T) { runScripts(t, "testdata/smoke") }

// runScripts runs the scripts in a directory, which use the command line as users do.
func runScripts(t *testing.T, dir string) {
	var ranges atomic.Int32 // the number of port ranges in use, so that scripts never share ports
	testscript.Run(t, testscript.Params{
		Dir:                 dir,
		RequireExplicitExec: true,
		Setup: func(e *testscript.Env) error {
			e.Setenv("NO_COLOR", "1")
			e.Setenv("GORACE", "atexit_sleep_ms=0") // otherwise each command of a race build exits a second late
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits": exits,
			"freeport": func(ts *testscript.TestScript, _ bool, arguments []string) {
				freePort(ts, &ranges, arguments[0], arguments[1:]...)
			},
			"encode":            encode,
			"await":             await,
			"awaitOutput":       awaitOutput,
			"awaitPort":         awaitPort,
			"asTenant":          asTenant,
			"killNode":          killNode,
			"keyOf":             keyOf,
			"hubCall":           hubCall,
			"hubLife":           hubLife,
			"compareInterfaces": compareInterfaces,
		},
	})
}

// exits CODE ARGS...: runs nexus and checks its exit code. The commands stdout and stderr can check its output
// afterwards.
func exits(ts *testscript.TestScript, neg bool, arguments []string) {
	if neg || len(arguments) < 1 {
		ts.Fatalf("usage: exits CODE ARGS...")
	}
	err := ts.Exec("nexus", arguments[1:]...)
	code := 0
	if err != nil {
		exit, ok := err.(interface{ ExitCode() int })
		if !ok {
			ts.Fatalf("nexus did not run: %v", err)
		}
		code = exit.ExitCode()
	}
	if strconv.Itoa(code) != arguments[0] {
		ts.Fatalf("got exit code %d, want %s", code, arguments[0])
	}
}

// encode ENCODING FILE: re-encodes a file in latin1, or in utf16 as PowerShell's > does, with a byte order mark and \r
// .
func encode(ts *testscript.TestScript, _ bool, arguments []string) {
	var saved []byte
	text := ts.ReadFile(arguments[1])
	if arguments[0] == "latin1" {
		for _, r := range text {
			saved = append(saved, byte(r))
		}
	} else {
		for _, unit := range utf16.Encode([]rune("\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"))) {
			saved = binary.LittleEndian.AppendUint16(saved, unit)
		}
	}
	ts.Check(os.WriteFile(ts.MkAbs(arguments[1]), saved, 0o600))
}

// Test ports are below the range that systems use for outgoing connections.
const (
	firstTestPort  = 20000
	testPortRanges = 400
	portsPerTest   = 30
)

// freePort sets a variable to the first of portsPerTest free ports, and others, given as NAME=OFFSET, to later ones.
func freePort(ts *testscript.TestScript, ranges *atomic.Int32, name string, others ...string) {
	for range testPortRanges {
		base := firstTestPort + portsPerTest*((os.Getpid()+int(ranges.Add(1)))%testPortRanges)
		if portsFree(base, portsPerTest) {
			ts.Setenv(name, strconv.Itoa(base))
			for _, other := range others {
				name, text, _ := strings.Cut(other, "=")
				offset, err := strconv.Atoi(text)
				ts.Check(err)
				ts.Setenv(name, strconv.Itoa(base+offset))
			}
			return
		}
	}
	ts.Fatalf("found no range of %d free ports", portsPerTest)
}

func portsFree(base, count int) bool {
	for port := base; port < base+count; port++ {
		listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
		if err != nil {
			return false
		}
		if listener.Close() != nil {
			return false
		}
	}
	return true
}

// awaitTimeout bounds every wait; it is long because test machines are busy.
const awaitTimeout = 60 * time.Second

// await FILE: waits until a file exists.
func await(ts *testscript.TestScript, _ bool, arguments []string) {
	deadline := time.NewTimer(awaitTimeout)
	defer deadline.Stop()
	ticker := time.NewTicker(20 * time.Millisecond)
	defer ticker.Stop()
	for {
		if _, err := os.Stat(ts.MkAbs(arguments[0])); err == nil {
			return
		}
		select {
		case <-ticker.C:
		case <-deadline.C:
			ts.Fatalf("%s does not exist after %s", arguments[0], awaitTimeout)
		}
	}
}

// awaitPort ADDRESS: waits until a process listens on the address.
func awaitPort(ts *testscript.TestScript, _ bool, arguments []string) {
	for deadline := time.Now().Add(awaitTimeout); ; {
		connection, err := net.DialTimeout("tcp", arguments[0], time.Second)
		if err == nil {
			ts.Check(connection.Close())
			return
		}
		if time.Now().After(deadline) {
			ts.Fatalf("no process listens on %s after %s", arguments[0], awaitTimeout)
		}
	}
}

// awaitOutput PATTERN ARGS...: runs nexus until its output matches, whatever its exit code.
func awaitOutput(ts *testscript.TestScript, _ bool, arguments []string) {
	pattern, deadline := regexp.MustCompile(arguments[0]), time.Now().Add(awaitTimeout)
	for every := time.Tick(200 * time.Millisecond); time.Now().Before(deadline); <-every {
		if _ = ts.Exec("nexus", arguments[1:]...); pattern.MatchString(ts.ReadFile("stdout")) {
			return
		}
	}
	ts.Fatalf("no output matches %s after %s", pattern, awaitTimeout)
}

// keyOf FILE: sets NEXUS_API_KEY to the key that "key create -o json" printed.
func keyOf(ts *testscript.TestScript, _ bool, arguments []string) {
	var made struct {
		Key string `json:"key"`
	}
	ts.Check(json.Unmarshal([]byte(ts.ReadFile(arguments[0])), &made))
	ts.Setenv("NEXUS_API_KEY", made.Key)
}

func readDev(ts *testscript.TestScript, file string) devState {
	var state devState
	ts.Check(json.Unmarshal([]byte(ts.ReadFile(file)), &state))
	return state
}

// asTenant DEVJSON TENANT [NODE]: sets NEXUS_API_KEY and NEXUS_ADDR to a tenant's key and a node's address, by index.
func asTenant(ts *testscript.TestScript, _ bool, arguments []string) {
	state := readDev(ts, arguments[0])
	tenant, err := strconv.Atoi(arguments[1])
	ts.Check(err)
	node := 0
	if len(arguments) > 2 {
		node, err = strconv.Atoi(arguments[2])
		ts.Check(err)
	}
	ts.Setenv("NEXUS_API_KEY", state.Tenants[tenant].Key)
	ts.Setenv("NEXUS_ADDR", state.Nodes[node].HTTP)
}

// killNode DEVJSON NODE: kills the process of a node.
func killNode(ts *testscript.TestScript, _ bool, arguments []string) {
	state := readDev(ts, arguments[0])
	node, err := strconv.Atoi(arguments[1])
	ts.Check(err)
	process, err := os.FindProcess(state.Nodes[node].Pid)
	ts.Check(err)
	ts.Check(process.Kill())
	for deadline := time.Now().Add(awaitTimeout); ; { // until its port is closed: a killed process takes a moment to exit
		connection, err := net.Dial("tcp", state.Nodes[node].HTTP)
		if err != nil {
			return
		}
		ts.Check(connection.Close())
		if time.Now().After(deadline) {
			ts.Fatalf("node %d still listens after %s", node, awaitTimeout)
		}
	}
}
