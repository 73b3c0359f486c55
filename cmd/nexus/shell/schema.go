package shell

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
)

// schemaEntry is a label, a relationship type, an index or a constraint in the answer to GET /schema.
type schemaEntry struct {
	Name, Type, State, EntityType string
	Count                         uint64
	LabelsOrTypes, Properties     []string
	PropertyType                  string
}

// target returns what an index or a constraint is on, such as (:Person) name, born.
func (e schemaEntry) target() string {
	form := "(%s) %s"
	if e.EntityType == "RELATIONSHIP" {
		form = "[%s] %s"
	}
	names := strings.Join(e.LabelsOrTypes, "|")
	if names != "" {
		names = ":" + names
	}
	return strings.TrimSpace(fmt.Sprintf(form, names, strings.Join(e.Properties, ", ")))
}

// showSchema prints the labels and types with their counts, the indexes and the constraints, as one result.
func (s *Session) showSchema(ctx context.Context, _ string) error {
	if s.Print == nil {
		return errors.New("this session cannot print a schema")
	}
	if err := s.checkDatabase(); err != nil {
		return err
	}
	var found struct {
		Labels, Indexes, Constraints []schemaEntry
		Types                        []schemaEntry `json:"relationship_types"`
	}
	if err := s.Cluster.Into(ctx, http.MethodGet, "/schema?database="+url.QueryEscape(s.database()), nil, &found); err != nil {
		return err
	}
	rows := [][3]string{}
	for _, e := range found.Labels {
		rows = append(rows, [3]string{"label", e.Name, fmt.Sprintf("%d nodes", e.Count)})
	}
	for _, e := range found.Types {
		rows = append(rows, [3]string{"type", e.Name, fmt.Sprintf("%d relationships", e.Count)})
	}
	for _, e := range found.Indexes {
		rows = append(rows, [3]string{"index", e.Name, fmt.Sprintf("%s on %s; %s", e.Type, e.target(), e.State)})
	}
	for _, e := range found.Constraints {
		rows = append(rows, [3]string{"constraint", e.Name, strings.TrimSuffix(fmt.Sprintf("%s on %s; %s", e.Type, e.target(), e.PropertyType), "; ")})
	}
	answer, err := json.Marshal(map[string]any{"columns": []string{"kind", "name", "details"}, "rows": rows})
	if err != nil {
		return err
	}
	return s.Print(answer)
}
