package boltcopy

import (
	"fmt"
	"slices"
)

// Finding is something that the user must be told, with all its occurrences.
type Finding struct {
	What  string `json:"what"`
	Count int64  `json:"count"`
	// First names the first entity that it concerns; "" for the schema.
	First string `json:"first,omitempty"`
}

// String implements fmt.Stringer.
func (f Finding) String() string {
	switch {
	case f.Count == 1 && f.First != "":
		return fmt.Sprintf("%s (%s)", f.What, f.First)
	case f.First != "":
		return fmt.Sprintf("%s (%s and %d more)", f.What, f.First, f.Count-1)
	case f.Count > 1:
		return fmt.Sprintf("%s (%d)", f.What, f.Count)
	}
	return f.What
}

// Findings is a bounded list.
type Findings []Finding

// maxFindings is the number of different findings after which all others are counted as one.
const maxFindings = 200

func (list *Findings) add(what, entity string) {
	at := slices.IndexFunc(*list, func(f Finding) bool { return f.What == what })
	switch {
	case at >= 0:
		(*list)[at].Count++
	case len(*list) > maxFindings:
		(*list)[maxFindings].Count++
	case len(*list) == maxFindings:
		*list = append(*list, Finding{What: "others, which are not listed", Count: 1})
	default:
		*list = append(*list, Finding{what, 1, entity})
	}
}
