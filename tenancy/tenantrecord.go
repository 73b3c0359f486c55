package tenancy

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
)

// MaxFacts bounds the facts of a Record, and MaxRecordKeys its keys. Both are part of the log's format.
const MaxFacts, MaxRecordKeys = 1024, 1 << 16

// FactKind says what a Fact is about. The numbers are stored.
type FactKind uint8

// The kinds of facts. Suspensions and deletions are holds: a tenant is not served while one of them lasts.
const (
	FactName FactKind = iota + 1
	// FactSuspension is an operator's, and FactHubSuspension is HiveHub's.
	FactSuspension
	FactHubSuspension
	// FactDeletion is the deletion of a copy in a restored home, which may not know that another cell has the tenant.
	FactDeletion
	// FactAdmission is the last import or move that has brought the tenant into a cell. It has the epoch of that stay, and AtMs counts the imports.
	FactAdmission
	// FactKey is one of the tenant's newest keys. It has the key's route, and its version as the epoch. If HiveHub has generated the key,
	// its name is the hub's id, by which the gateway knows it.
	FactKey
	// FactCreation is the time at which a user's tenant was created, which all its files have. It tells the tenants of one user apart.
	FactCreation
)

// Fact is a name that a tenant has had, a hold, its last arrival, a key, or its creation.
type Fact struct {
	Kind FactKind `json:"kind"`
	// ID is the route of a name or a key, or tells a hold from all others. It is zero for a stamp.
	ID   Route  `json:"id"`
	Name string `json:"name,omitempty"`
	// Turn orders the tenants that have had one name. The home grants turns from FirstTurn on.
	Turn uint64 `json:"turn,omitempty"`
	// Epoch and AtMs order the versions of a fact, and AtMs also the names of a tenant. Names and holds other than stamps have no epoch.
	Epoch uint64 `json:"epoch,omitempty"`
	AtMs  int64  `json:"at_ms"`
	Ended bool   `json:"ended,omitempty"`
	// Key is the result of EncodeKeyRecord for a key that may still work.
	Key string `json:"-"`
}

// FirstTurn is the lowest turn that the home grants. A name without one is from before feature level 24, or that of a HiveHub user.
const FirstTurn = 1

// NewHold returns the hold that a seed stands for. No other hold of the tenant may have that seed.
func NewHold(kind FactKind, seed string, atMs int64) Fact {
	return Fact{Kind: kind, ID: routeOf('h', seed), AtMs: atMs}
}

// CreationFact returns the FactCreation of an account.
func CreationFact(a *Account) Fact {
	return Fact{Kind: FactCreation, ID: routeOf('c', strconv.FormatInt(a.CreatedAtMs, 10)), AtMs: a.CreatedAtMs}
}

// IsStamp reports whether a hold is the last status that feature level 23 has stamped. It has ended if that status is active.
func (f Fact) IsStamp() bool { return f.ID == Route{} }

// Outranks reports whether a tenant has taken a name after another tenant has had it. Of equal turns neither does: a restored home
// has granted one of them without knowing of the other.
func (f Fact) Outranks(other Fact) bool {
	return f.Turn > other.Turn || f.Turn < FirstTurn && other.Turn < FirstTurn && f.AtMs > other.AtMs
}

func compareFacts(a, b Fact) int {
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), CompareRoutes(a.ID, b.ID))
}

// CompareRoutes orders routes by their bytes.
func CompareRoutes(a, b Route) int { return bytes.Compare(a[:], b[:]) }

// Record is what a service knows of a tenant besides its place and its data. It only grows: Merge is commutative, associative and
// idempotent, so clusters may exchange records in any order, and after any restore (docs/specs/cells.md#the-record).
type Record struct {
	Tenant ID
	// Identity is "" for a tenant that was lost before feature level 24.
	Identity Identity
	// Complete says that the tenant's own cell has described it at feature level 24, so that earlier state adds nothing.
	Complete bool
	// Facts are sorted by kind and id.
	Facts []Fact
	// Keys has the sorted routes of all keys that the tenant has had, except derived and temporary ones.
	Keys []Route
}

// Merged returns the union of two records of one tenant. It changes neither.
func (r Record) Merged(news Record) Record {
	r.Identity = max(r.Identity, news.Identity)
	r.Complete = r.Complete || news.Complete
	r.Add(news.Facts...)
	r.Keys = slices.Concat(r.Keys, news.Keys)
	slices.SortFunc(r.Keys, CompareRoutes)
	r.Keys = slices.Compact(r.Keys)
	r.Keys = r.Keys[:min(len(r.Keys), MaxRecordKeys)]
	return r
}

// WithoutKeysOf returns the record without the keys, and the facts about keys, that another record has too. It changes neither.
func (r Record) WithoutKeysOf(known Record) Record {
	r.Facts = slices.DeleteFunc(slices.Clone(r.Facts), func(fact Fact) bool {
		same, _ := known.Find(FactKey, fact.ID)
		return same == fact
	})
	r.Keys = slices.DeleteFunc(slices.Clone(r.Keys), func(key Route) bool {
		_, found := slices.BinarySearchFunc(known.Keys, key, CompareRoutes)
		return found
	})
	return r
}

// Equal reports whether two records say the same.
func (r Record) Equal(other Record) bool {
	return r.Identity == other.Identity && r.Complete == other.Complete && slices.Equal(r.Facts, other.Facts) && slices.Equal(r.Keys, other.Keys)
}

// Add merges facts into the record, and leaves its earlier copies alone. If the record is too large, its oldest surplus makes room.
func (r *Record) Add(news ...Fact) {
	r.Facts = slices.Clone(r.Facts)
	for _, fact := range news {
		at, known := slices.BinarySearchFunc(r.Facts, fact, compareFacts)
		if !known {
			r.Facts = slices.Insert(r.Facts, at, fact)
			continue
		}
		own := r.Facts[at]
		switch order := cmp.Or(cmp.Compare(own.Epoch, fact.Epoch), cmp.Compare(own.AtMs, fact.AtMs)); {
		case own == fact:
		case fact.Kind == FactKey:
			r.Facts[at] = slices.MaxFunc([]Fact{own, fact}, compareKeyFacts)
		case order < 0:
			r.Facts[at] = fact
		case order == 0:
			r.Facts[at].Ended = own.Ended || fact.Ended
		}
		r.Facts[at].Turn = max(own.Turn, fact.Turn)
	}
	for len(r.Facts) > MaxFacts || r.keyBytes() > maxKeyFactsBytes {
		least := slices.MinFunc(r.surplus(), func(a, b Fact) int { return cmp.Compare(a.AtMs, b.AtMs) })
		r.Facts = slices.DeleteFunc(r.Facts, func(f Fact) bool { return f == least })
	}
}

// A full record keeps so many ended holds and keys, and has the rest of its room for former names. So no kind displaces another.
const endedHoldsShare, keysShare = 128, 512

// surplus returns the facts of which the oldest has to leave a record that is too large.
func (r *Record) surplus() []Fact {
	where := func(is func(Fact) bool) []Fact {
		return slices.DeleteFunc(slices.Clone(r.Facts), func(f Fact) bool { return !is(f) })
	}
	if len(r.Facts) <= MaxFacts {
		return where(func(f Fact) bool { return f.Key != "" })
	}
	if holds := where(func(f Fact) bool { return f.Ended && f.Kind != FactName && f.Kind != FactKey }); len(holds) > endedHoldsShare {
		return holds
	}
	if keys := where(func(f Fact) bool { return f.Kind == FactKey }); len(keys) > keysShare {
		if revoked := where(func(f Fact) bool { return f.Kind == FactKey && f.Key == "" && f.Name == "" }); len(revoked) > 0 {
			return revoked
		}
		return keys
	}
	name, _ := r.Name()
	if former := where(func(f Fact) bool { return f.Kind == FactName && f != name }); len(former) > 0 {
		return former
	}
	return where(func(f Fact) bool { return f != name })
}

func (r *Record) keyBytes() (bytes int) {
	for i := range r.Facts {
		bytes += len(r.Facts[i].Key)
	}
	return bytes
}

// Find returns the fact of a kind that has an id.
func (r Record) Find(kind FactKind, id Route) (Fact, bool) {
	if at, found := slices.BinarySearchFunc(r.Facts, Fact{Kind: kind, ID: id}, compareFacts); found {
		return r.Facts[at], true
	}
	return Fact{}, false
}

// End ends all holds of a kind.
func (r *Record) End(kind FactKind) {
	r.Facts = slices.Clone(r.Facts)
	for i := range r.Facts {
		r.Facts[i].Ended = r.Facts[i].Ended || r.Facts[i].Kind == kind
	}
}

// Held reports whether a hold of a kind lasts.
func (r Record) Held(kind FactKind) bool {
	return slices.ContainsFunc(r.Facts, func(f Fact) bool { return f.Kind == kind && !f.Ended })
}

// Holds returns the suspensions that last.
func (r Record) Holds() []Fact {
	return slices.DeleteFunc(slices.Clone(r.Facts), func(f Fact) bool { return f.Ended || f.Kind != FactSuspension && f.Kind != FactHubSuspension })
}

// UnrevokedKeys returns the keys of the record's facts that have not ended, or have only been rotated.
func (r Record) UnrevokedKeys() (keys []KeyRecord) {
	for _, fact := range r.Facts {
		if key, err := DecodeKeyRecord([]byte(fact.Key)); err == nil && (!fact.Ended || key.RevokedAtMs != 0) {
			key.Tenant = r.Tenant
			keys = append(keys, *key)
		}
	}
	return keys
}

// Admission returns the FactAdmission, whose numbers are zero if the tenant has never moved or been imported.
func (r Record) Admission() Fact {
	if at := slices.IndexFunc(r.Facts, func(f Fact) bool { return f.Kind == FactAdmission }); at >= 0 {
		return r.Facts[at]
	}
	return Fact{Kind: FactAdmission}
}

// Name returns the name that the tenant has taken last. If that has ended, the tenant has none.
func (r Record) Name() (last Fact, named bool) {
	for _, f := range r.Facts {
		if f.Kind == FactName && (!named || f.AtMs > last.AtMs) {
			last, named = f, true
		}
	}
	return last, named
}

// Named returns the fact about a name that the tenant has or had.
func (r Record) Named(name string) (Fact, bool) { return r.Find(FactName, RouteOfName(name)) }
