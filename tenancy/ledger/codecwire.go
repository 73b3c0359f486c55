package ledger

import "slices"

// EncodeTick encodes a tick for the Raft log. The encoding is deterministic.
func EncodeTick(t *Tick) ([]byte, error) {
	w := newWriter()
	w.period(t.Period)
	writeList(w, t.Opens, func(w *writer, o Open) { w.string(o.ID); w.uint(o.Incarnation) })
	writeList(w, t.Renews, func(w *writer, r Renew) { w.node(r.Node); w.uints(r.Incarnation, r.Report, r.Applied) })
	writeList(w, t.Expires, func(w *writer, e Expire) { w.node(e.Node); w.uint(e.RenewedSeq) })
	writeList(w, t.Turns, func(w *writer, t Rollover) { w.tenant(t.Tenant); w.period(t.Period) })
	writeList(w, t.Settles, func(w *writer, s Settle) {
		w.tenant(s.Tenant)
		w.node(s.Node)
		w.uint(s.Incarnation)
		w.period(s.Period)
		w.units(s.Returned)
		w.units(s.Drawn)
		w.totals(s.Spent)
		w.bool(s.Closed)
		w.bool(s.Unknown)
	})
	writeList(w, t.GiveUps, func(w *writer, g GiveUp) { w.tenant(g.Tenant); w.node(g.Node); w.uint(g.Seq) })
	writeList(w, t.Grants, func(w *writer, g Grant) {
		w.tenant(g.Tenant)
		w.node(g.Node)
		w.uint(g.Incarnation)
		w.period(g.Period)
		w.units(g.Units)
	})
	writeList(w, t.Shares, func(w *writer, s SetShare) {
		w.tenant(s.Tenant)
		w.node(s.Node)
		w.rate(s.Rate)
		w.uint(s.Fill)
	})
	writeList(w, t.Acks, func(w *writer, a Ack) { w.tenant(a.Tenant); w.period(a.Period); w.uint(a.Seq) })
	writeAdmissions(w, t.Settles, func(s Settle) uint64 { return s.Admission })
	return w.finish("a tick", t.Check())
}

// DecodeTick decodes what EncodeTick returned. Its errors wrap ErrFormat.
func DecodeTick(data []byte) (*Tick, error) {
	return decode("a tick", data, func(r *reader) *Tick {
		t := &Tick{
			Period:  r.period(),
			Opens:   readList(r, MaxTickItems, func(r *reader) Open { return Open{r.string(MaxNodeID), r.uint()} }),
			Renews:  readList(r, MaxTickItems, func(r *reader) Renew { return Renew{r.node(), r.uint(), r.uint(), r.uint()} }),
			Expires: readList(r, MaxTickItems, func(r *reader) Expire { return Expire{r.node(), r.uint()} }),
			Turns:   readList(r, MaxTickItems, func(r *reader) Rollover { return Rollover{r.tenant(), r.period()} }),
			Settles: readList(r, MaxTickItems, func(r *reader) Settle {
				return Settle{r.tenant(), r.node(), r.uint(), r.period(), r.units(), r.units(), r.totals(), r.bool(), r.bool(), 0}
			}),
			GiveUps: readList(r, MaxTickItems, func(r *reader) GiveUp { return GiveUp{r.tenant(), r.node(), r.uint()} }),
			Grants: readList(r, MaxTickItems, func(r *reader) Grant {
				return Grant{r.tenant(), r.node(), r.uint(), r.period(), r.units()}
			}),
			Shares: readList(r, MaxTickItems, func(r *reader) SetShare { return SetShare{r.tenant(), r.node(), r.rate(), r.uint()} }),
			Acks:   readList(r, MaxTickItems, func(r *reader) Ack { return Ack{r.tenant(), r.period(), r.uint()} }),
		}
		readAdmissions(r, t.Settles, func(s *Settle) *uint64 { return &s.Admission })
		return t
	}, EncodeTick)
}

// EncodeReport encodes a usage report for sending to the leader. The encoding is deterministic.
func EncodeReport(p *Report) ([]byte, error) {
	w := newWriter()
	w.string(p.Node)
	w.uints(p.Incarnation, p.Seq, p.Applied)
	writeList(w, p.Entries, func(w *writer, e Entry) {
		w.tenant(e.Tenant)
		w.period(e.Period)
		w.uint(e.Incarnation)
		w.units(e.Returned)
		w.units(e.Drawn)
		w.totals(e.Spent)
		for _, b := range []bool{e.Closed, e.Unknown, e.AskRequests, e.AskWrites, e.Starved} {
			w.bool(b)
		}
		w.uints(e.Demand, e.GaveUp)
	})
	writeAdmissions(w, p.Entries, func(e Entry) uint64 { return e.Admission })
	return w.finish("a report", p.Check())
}

// DecodeReport decodes what EncodeReport returned. Its errors wrap ErrFormat.
func DecodeReport(data []byte) (*Report, error) {
	return decode("a report", data, func(r *reader) *Report {
		p := &Report{Node: r.string(MaxNodeID), Incarnation: r.uint(), Seq: r.uint(), Applied: r.uint(),
			Entries: readList(r, MaxReportEntries, func(r *reader) Entry {
				e := Entry{Tenant: r.tenant(), Period: r.period(), Incarnation: r.uint(), Returned: r.units(), Drawn: r.units(), Spent: r.totals()}
				e.Closed = r.bool()
				e.Unknown = r.bool()
				e.AskRequests = r.bool()
				e.AskWrites = r.bool()
				e.Starved = r.bool()
				e.Demand, e.GaveUp = r.uint(), r.uint()
				return e
			})}
		readAdmissions(r, p.Entries, func(e *Entry) *uint64 { return &e.Admission })
		return p
	}, EncodeReport)
}

// writeAdmissions ends a message with the admission of each item, unless all are zero, as they are below feature level 24.
func writeAdmissions[T any](w *writer, items []T, admission func(T) uint64) {
	if !slices.ContainsFunc(items, func(item T) bool { return admission(item) != 0 }) {
		return
	}
	for _, item := range items {
		w.uint(admission(item))
	}
}

func readAdmissions[T any](r *reader, items []T, admission func(*T) *uint64) {
	if r.source.Len() == 0 {
		return
	}
	for i := range items {
		*admission(&items[i]) = r.uint()
	}
}
