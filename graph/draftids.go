package graph

import "math"

// Block is a range of ids that was reserved for one draft.
type Block struct{ First, Count uint64 }

// idBlocks is the source of a draft's ids.
type idBlocks struct {
	of   [2]Block // the unused ids, by EntityKind
	more func(EntityKind) (Block, error)
}

// UseIDs makes the draft take ids from the given ones on. All ids above must be reserved for it.
func (d *Draft) UseIDs(node, relationship uint64) {
	if d.blocks == nil {
		d.blocks = new(idBlocks)
	}
	*d.blocks = idBlocks{of: [2]Block{
		NodeEntity:         {node, math.MaxUint64 - node},
		RelationshipEntity: {relationship, math.MaxUint64 - relationship},
	}}
}

// UseBlocks makes the draft take ids from blocks that more reserves. more is called whenever a block is used up and may
// wait. If it fails, so does the creation.
func (d *Draft) UseBlocks(more func(EntityKind) (Block, error)) { d.blocks = &idBlocks{more: more} }

// TakeUnused removes and returns the unused ids of the last blocks, by EntityKind. The next creation reserves a new
// block.
func (d *Draft) TakeUnused() (unused [2]Block) {
	if d.blocks != nil {
		unused = d.blocks.of
		d.blocks.of = [2]Block{}
	}
	return unused
}

// nextID returns the id for the next entity. markIDUsed must be called once the entity was created.
func (d *Draft) nextID(kind EntityKind) (uint64, error) {
	switch {
	case d.blocks == nil && kind == NodeEntity:
		return d.m.g.meta.NextNode, nil
	case d.blocks == nil:
		return d.m.g.meta.NextRelationship, nil
	}
	block := &d.blocks.of[kind]
	if block.Count == 0 {
		reserved, err := d.blocks.more(kind)
		if err != nil {
			return 0, err
		}
		*block = reserved
	}
	return block.First, nil
}

func (d *Draft) markIDUsed(kind EntityKind) {
	if d.blocks != nil {
		block := &d.blocks.of[kind]
		block.First++
		block.Count--
	}
}
