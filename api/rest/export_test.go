package rest

import (
	"net"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/api/rest/openapi"
	"github.com/hivellm/nexus/tenancy"
)

// The tests that start a node are in package rest_test, because the node imports this package.

const MaxInFlight = maxInFlight

var Routes, SetRateHeaders, WriteJSON = routes, new(rateHeaders).set, writeJSON

func Reference() ([]byte, error) { return referenceOf(routes, "test").JSON() }

type Route = route

func (r route) Method() string                 { return r.method }
func (r route) Path() string                   { return r.path }
func (r route) Permission() tenancy.Permission { return r.permission }
func (r route) Doc() openapi.Operation         { return r.doc }
func (r route) HasHandler() bool               { return r.handle != nil }

func (s *Server) Echo() *echo.Echo                   { return s.echo }
func (s *Server) InFlight() chan struct{}            { return s.inFlight }
func (s *Server) TenantsInFlight() *socket.FairShare { return s.tenantsInFlight }
func (s *Server) Listener() net.Listener             { return s.listener }
func (s *Server) SetDamping(d *socket.Damping)       { s.damping = d }
func (s *Server) SetOpen(open Open)                  { s.config.Open = open }
