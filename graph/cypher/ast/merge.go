package ast

// Merge is MERGE of one path. The items of several ON CREATE (or ON MATCH) parts are concatenated in source order.
type Merge struct {
	Span
	Path     *PathPattern
	OnCreate []SetItem
	OnMatch  []SetItem
	// LaterParts has the first item of each part that follows another of its kind.
	LaterParts []SetItem
}

func (*Merge) clause() {}
