package shell

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
)

// targetOf returns what an index or a constraint is on, such as (:Person) name, born.
func targetOf(entityType string, labelsOrTypes, properties []string) string {
	form := "(%s) %s"
	if entityType == "RELATIONSHIP" {
		form = "[%s] %s"
	}
	names := strings.Join(labelsOrTypes, "|")
	if names != "" {
		names = ":" + names
	}
	return strings.TrimSpace(fmt.Sprintf(form, names, strings.Join(properties, ", ")))
}

// showSchema prints the labels and types with their counts, the indexes and the constraints, as one result.
func (s *Session) showSchema(ctx context.Context, _ string) error {
	if s.Print == nil {
		return errors.New("this session cannot print a schema")
	}
	if err := s.checkDatabase(); err != nil {
		return err
	}
	found, err := s.schema(ctx)
	if err != nil {
		return err
	}
	rows := [][3]string{}
	for _, e := range found.Labels {
		rows = append(rows, [3]string{"label", e.Name, fmt.Sprintf("%d nodes", e.Count)})
	}
	for _, e := range found.RelationshipTypes {
		rows = append(rows, [3]string{"type", e.Name, fmt.Sprintf("%d relationships", e.Count)})
	}
	for _, e := range found.Indexes {
		rows = append(rows, [3]string{"index", e.Name, fmt.Sprintf("%s on %s; %s", e.Type, targetOf(e.EntityType, e.LabelsOrTypes, e.Properties), e.State)})
	}
	for _, e := range found.Constraints {
		details := e.Type + " on " + targetOf(e.EntityType, e.LabelsOrTypes, e.Properties)
		if e.PropertyType != nil {
			details += "; " + *e.PropertyType
		}
		rows = append(rows, [3]string{"constraint", e.Name, details})
	}
	answer, err := json.Marshal(map[string]any{"columns": []string{"kind", "name", "details"}, "rows": rows})
	if err != nil {
		return err
	}
	return s.Print(answer)
}
