package rest

import (
	"bytes"
	"cmp"
	"maps"
	"net/http"
	"runtime"
	"runtime/pprof"
	"strconv"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// headerStale marks an answer of a node whose keys may be out of date.
const headerStale = "X-Nexus-Stale"

// authenticate identifies the caller. A node whose keys are stale still admits an operator to the routes that only look at it.
func (s *Server) authenticate(c echo.Context, credential string) (tenancy.Principal, error) {
	principal, err := s.service.Authenticate(credential)
	if err == nil || apierror.CodeOf(err) != apierror.AuthStale {
		return principal, err
	}
	for _, r := range s.routes {
		if r.method != c.Request().Method || r.path != c.Path() || r.method != http.MethodGet {
			continue
		}
		if observer, admitted := s.service.Observer(credential, r.permission); admitted {
			c.Response().Header().Set(headerStale, "true")
			return observer, nil
		}
	}
	return principal, err
}

// stale reports whether the request was admitted by keys that may be out of date.
func (c *call) stale() bool { return c.response.Header().Get(headerStale) != "" }

// debug is GET /cluster/debug: this node's files for a maintainer.
func (s *Server) debug(c *call) (err error) {
	profiles, err := c.profiles()
	if err != nil {
		return err
	}
	row := types.Debug{ID: s.nodeID, Name: s.nodeName, Files: map[string][]byte{}}
	if s.config.DebugFiles != nil {
		if row.Files, err = s.config.DebugFiles(); err != nil {
			return err
		}
	}
	maps.Copy(row.Files, profiles)
	return c.answer(http.StatusOK, row)
}

// While a profile is taken, one contended unlock in mutexSampling is recorded, and one wait for each blockSampling of waiting.
const mutexSampling, blockSampling = 10, 10 * time.Millisecond

// profiles profiles the process for as long as the query parameter cpu_seconds says. It returns nil if that is absent.
func (c *call) profiles() (map[string][]byte, error) {
	text := c.query("cpu_seconds")
	if text == "" {
		return nil, nil
	}
	seconds, err := strconv.Atoi(text)
	if err != nil || seconds < 1 || seconds > types.MaxCPUProfileSeconds {
		return nil, apierror.New(apierror.BadRequest, `"cpu_seconds" must be an integer from 1 to %d`, types.MaxCPUProfileSeconds)
	}
	var cpu, mutex, block bytes.Buffer
	if pprof.StartCPUProfile(&cpu) != nil {
		return nil, apierror.New(apierror.Conflict, "This node is already taking a CPU profile")
	}
	runtime.SetMutexProfileFraction(mutexSampling)
	runtime.SetBlockProfileRate(int(blockSampling))
	select {
	case <-time.After(time.Duration(seconds) * time.Second):
	case <-c.context.Done():
	}
	runtime.SetMutexProfileFraction(0)
	runtime.SetBlockProfileRate(0)
	pprof.StopCPUProfile()
	err = cmp.Or(c.context.Err(), pprof.Lookup("mutex").WriteTo(&mutex, 0), pprof.Lookup("block").WriteTo(&block, 0))
	return map[string][]byte{types.CPUProfileFile: cpu.Bytes(), types.MutexProfileFile: mutex.Bytes(), types.BlockProfileFile: block.Bytes()}, err
}
