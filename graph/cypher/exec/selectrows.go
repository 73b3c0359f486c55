package exec

import "cmp"

// keepBest drops all rows but the first o.most of their stable order, in time proportional to their number. The last of that order
// comes last, as the bound for new rows. The others keep their order, and so do equal rows.
func (o *sorted) keepBest(r *run) error {
	kept := o.rows[:0]
	if o.most > 0 {
		order, err := o.partition(r, int(o.most)-1)
		if err != nil {
			return err
		}
		bound := o.rows[order[o.most-1]]
		for _, at := range order[o.most-1:] {
			o.rows[at] = nil
		}
		for _, row := range o.rows {
			if row != nil {
				kept = append(kept, row)
			}
		}
		kept = append(kept, bound)
	}
	clear(o.rows[len(kept):])
	o.rows = kept
	return nil
}

// partition returns the indexes of the rows, with the row of a rank in its place and all better ones before it (quickselect).
func (o *sorted) partition(r *run, rank int) ([]int, error) {
	order := make([]int, len(o.rows))
	for i := range order {
		order[i] = i
	}
	draw := uint64(o.received)
	for low, high := 0, len(order)-1; low < high; {
		draw = draw*0x5851f42d4c957f2d + 1
		chosen := low + int(draw>>33)%(high-low+1)
		order[chosen], order[high] = order[high], order[chosen]
		pivot, place := order[high], low
		for i := low; i < high; i++ {
			if err := r.step(); err != nil {
				return nil, err
			}
			if cmp.Or(o.compare(o.rows[order[i]], o.rows[pivot]), order[i]-pivot) < 0 {
				order[i], order[place] = order[place], order[i]
				place++
			}
		}
		order[place], order[high] = pivot, order[place]
		if place <= rank {
			low = place + 1
		}
		if place >= rank {
			high = place - 1
		}
	}
	return order, nil
}
