package graph

import "slices"

// labels() has the order of the labels' ids, and a new name gets the lowest unused id. So a copy keeps that order if each label is
// named after all that precede it. Where the data name them in another order, the copy first creates and deletes a node with the
// earlier ones. The target frees those after each piece, and their ids stay unused until a later piece names them in the same way.

// labelOrder knows which labels a copy has not used yet.
type labelOrder struct {
	// waiting has them in the order of their ids.
	waiting []string
	// rank has the place of each of them among all labels.
	rank map[string]int
}

func newLabelOrder(source *Graph) *labelOrder {
	o := &labelOrder{rank: map[string]int{}}
	for id := range uint32(source.names[labelNames].end) {
		if source.names[labelNames].has(id) && (source.usesName(labelNames, id) || source.schema.usesName(nameID{labelNames, id})) {
			name := source.names[labelNames].name(id)
			o.rank[name] = len(o.waiting)
			o.waiting = append(o.waiting, name)
		}
	}
	return o
}

// write records an operation that names some labels. No node has the id spare. If the earlier labels do not fit into one piece with the
// operation, they lose their precedence.
func (o *labelOrder) write(d *Draft, labels []string, spare NodeID, write copyWrite) error {
	var first []string // those that were not used yet
	last := -1
	for _, name := range labels {
		if rank, waits := o.rank[name]; waits {
			first = append(first, name)
			last = max(last, rank)
		}
	}
	if first == nil {
		return write(d)
	}
	end, _ := slices.BinarySearchFunc(o.waiting, last+1, func(name string, rank int) int { return o.rank[name] - rank })
	var err error
	if slices.Equal(first, o.waiting[:end]) {
		err = write(d)
	} else if err = writeAfterLabels(d, o.waiting[:end], spare, write); err != nil && d.Empty() {
		err = write(d)
	}
	if err != nil {
		return err
	}
	for _, name := range first {
		delete(o.rank, name)
	}
	o.waiting = slices.DeleteFunc(o.waiting, func(name string) bool { _, waits := o.rank[name]; return !waits })
	return nil
}

// writeAfterLabels gives ids to some labels, and then writes. After an error it has changed nothing.
func writeAfterLabels(d *Draft, labels []string, spare NodeID, write copyWrite) error {
	before := d.Savepoint()
	d.UseIDs(uint64(spare), 0)
	_, err := d.CreateNode(labels, nil)
	if err == nil {
		err = d.DeleteNode(spare)
	}
	if err == nil {
		err = write(d)
	}
	if err != nil {
		d.RollbackTo(before)
	}
	return err
}

// writeSchema records the creation of an index or a constraint.
func (c *Copy) writeSchema(d *Draft, entity EntityKind, over []string, write copyWrite) error {
	if entity != NodeEntity || c.source.meta.NextNode == 0 || d.m.g.meta.Nodes > 0 { // there is no spare id
		return write(d)
	}
	return c.labels.write(d, over, 0, write)
}
