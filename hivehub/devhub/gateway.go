package devhub

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// GatewayPath is where the hub passes requests on to a cluster: GatewayPath + "/cypher" is a node's /cypher.
const GatewayPath = "/gateway"

// Gateway configures the gateway of the published contract.
type Gateway struct {
	// Nodes are the https URLs of the cluster, which get the requests in turn; none for no gateway.
	Nodes []string
	// Secret proves the gateway to the nodes.
	Secret tenancy.Secret
	// Transport verifies the nodes' certificates; nil for the system's authorities.
	Transport http.RoundTripper
}

// newGateway returns the handler of GatewayPath, nil if there is no gateway. It checks a user's access key, and names the
// user to a node.
func (h *Hub) newGateway() (http.Handler, error) {
	g := h.options.Gateway
	if len(g.Nodes) == 0 {
		return nil, nil
	}
	if !h.published() || g.Secret.IsZero() {
		return nil, errors.New("the gateway requires the published contract and a secret")
	}
	var nodes []*url.URL
	for _, text := range g.Nodes {
		node, err := url.Parse(text)
		if err != nil || node.Scheme != "https" || node.Host == "" {
			return nil, fmt.Errorf("the gateway's node %q must be https://host:port: its secret counts only over TLS", text)
		}
		nodes = append(nodes, node)
	}
	var turn atomic.Uint64
	return http.StripPrefix(GatewayPath, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		key, err := h.findKey(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "))
		if err == nil && key.UserID == "" {
			err = refuse(http.StatusForbidden, "the key was generated for a service, and has no user whom the gateway could name: send it to a node")
		}
		if err != nil {
			h.writeError(w, err)
			return
		}
		proxy := httputil.ReverseProxy{
			Transport: g.Transport,
			Rewrite: func(p *httputil.ProxyRequest) {
				p.SetURL(nodes[turn.Add(1)%uint64(len(nodes))])
				p.Out.Header.Del("Authorization")
				p.Out.Header.Set(hivehub.HeaderUserID, key.UserID) // in place of any that the client sent
				p.Out.Header.Set(hivehub.HeaderAccessKeyID, uuidOf(key.KeyID))
				p.Out.Header.Set(hivehub.HeaderGatewaySecret, g.Secret.Reveal())
			},
			ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
				h.writeError(w, refuse(http.StatusBadGateway, "the node does not answer").with(err.Error()))
			},
		}
		proxy.ServeHTTP(w, r)
	})), nil
}
