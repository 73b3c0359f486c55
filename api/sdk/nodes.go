package sdk

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query/idempotency"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/graph/value"
)

// An external id is the property _id. MERGE runs in the database's write queue, so two requests never both create the node.
const (
	createNode = "CREATE (n:$($labels)) SET n = $properties RETURN id(n)"
	mergeNode  = "MERGE (n {_id: $id}) ON CREATE SET n = $properties, n._id = $id, n:$($labels)"
	findNode   = "MATCH (n {_id: $id}) RETURN n LIMIT 1"
)

// policies holds the query for each conflict policy.
var policies = map[string]string{
	"error":   mergeNode + " RETURN min(id(n))",
	"match":   mergeNode + " RETURN min(id(n))",
	"replace": mergeNode + " ON MATCH SET n = $properties, n._id = $id RETURN min(id(n))",
}

// newNode is a node to create.
type newNode struct {
	labels, properties, externalID, policy value.Value
}

// readNode reads the JSON object that the SDK sends in both modes. Null is the same as absent.
func readNode(object value.Value) (newNode, error) {
	n := newNode{value.List(nil), value.MapOf(nil), value.Null, value.String("error")}
	if object.Kind() != value.KindMap {
		return n, apierror.New(apierror.BadRequest, "The node must be a JSON object")
	}
	fields := map[string]struct {
		place *value.Value
		kind  value.Kind
		needs string
	}{
		"labels":          {&n.labels, value.KindList, "a list of strings"},
		"properties":      {&n.properties, value.KindMap, "an object"},
		"external_id":     {&n.externalID, value.KindString, "a string"},
		"conflict_policy": {&n.policy, value.KindString, "a string"},
	}
	for i := range object.Map().Len() {
		name, v := object.Map().At(i)
		switch field, known := fields[name]; {
		case !known:
			return n, apierror.New(apierror.BadRequest, "unknown field %.64q", name)
		case v.Kind() == field.kind:
			*field.place = v
		case !v.IsNull():
			return n, apierror.New(apierror.BadRequest, "%q must be %s", name, field.needs)
		}
	}
	return n, nil
}

// Outcome is how a call ended. The SDK expects an invalid or taken external id here, in a successful response.
type Outcome struct {
	Message string `json:"message" doc:"The outcome in words."`
	Error   string `json:"error,omitempty" doc:"The external id or the policy is invalid, or the id is taken. Nothing was changed."`
	// Refused is the same error, for the audit log.
	Refused *apierror.Error `json:"-"`
}

func failed(code apierror.Code, err error) Outcome {
	refused := apierror.New(code, "%s", apierror.Sentence(err.Error()))
	return Outcome{Message: code.Traits().Title, Error: refused.Detail, Refused: refused}
}

// CreatedNode is the answer of CreateNode.
type CreatedNode struct {
	NodeID *int64 `json:"node_id" doc:"The node that was created or has the external id; null for an invalid request."`
	Outcome
}

// CreateNode creates a node, unless one has its external id. The request has all but the query and its parameters.
func CreateNode(ctx context.Context, service *api.Service, request statement.Request, object value.Value) (made CreatedNode, err error) {
	n, err := readNode(object)
	if err != nil {
		return made, err
	}
	request.Query = policies[n.policy.Str()]
	var id string
	switch {
	case request.Query == "":
		err = errors.New("the conflict policy must be error, match or replace")
	case n.externalID.IsNull():
		request.Query = createNode
	default:
		id, err = canonicalID(n.externalID.Str())
	}
	if err != nil {
		return CreatedNode{Outcome: failed(apierror.BadRequest, err)}, nil
	}
	request.Parameters = value.NewMap([]string{"id", "labels", "properties"}, []value.Value{value.String(id), n.labels, n.properties})
	var result cell
	summary, err := service.Cypher(ctx, request, &result)
	switch {
	case err != nil:
		return made, err
	case result.json == nil: // of a replay
		return made, idempotency.ErrResponseLost
	case summary.Stats.NodesCreated > 0:
		made.Message = "Node created"
	case n.policy.Str() == "error":
		made.Outcome = failed(apierror.AlreadyExists, fmt.Errorf("a node with this external id already exists: node %s", result.json))
	case n.policy.Str() == "replace":
		made.Message = "Node replaced"
	default:
		made.Message = "Node found"
	}
	err = json.Unmarshal(result.json, &made.NodeID)
	return made, err
}

// FoundNode is the answer of FindNode.
type FoundNode struct {
	Node json.RawMessage `json:"node" doc:"The node as a query returns it; null if there is none."`
	Outcome
}

// FindNode returns the node with an external id. The request has all but the query and its parameters.
func FindNode(ctx context.Context, service *api.Service, request statement.Request, externalID string) (FoundNode, error) {
	id, err := canonicalID(externalID)
	if err != nil {
		return FoundNode{Outcome: failed(apierror.BadRequest, err)}, nil
	}
	request.Query = findNode
	request.Parameters = value.NewMap([]string{"id"}, []value.Value{value.String(id)})
	var result cell
	if _, err := service.Cypher(ctx, request, &result); err != nil {
		return FoundNode{}, err
	}
	if result.json == nil {
		return FoundNode{Outcome: Outcome{Message: "No node has this external id"}}, nil
	}
	return FoundNode{result.json, Outcome{Message: "Node found"}}, nil
}

// cell keeps the value of a result with one column and at most one row.
type cell struct{ json []byte }

// Columns implements query.Sink.
func (*cell) Columns([]string) error { return nil }

// Row implements query.Sink.
func (c *cell) Row(encoded []byte) error {
	c.json = bytes.Clone(encoded[1 : len(encoded)-1])
	return nil
}
