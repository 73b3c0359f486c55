package ledger

// Resampled returns a copy of the book with a new sample of the tenant's storage size, for a change of size that no
// request of the tenant has caused and that no tick would therefore notice. HiveHub is due a new report afterwards.
func (b *Book) Resampled(bytes uint64, atMs int64) *Book {
	next := b.clone()
	m := next.last()
	m.Storage = m.Storage.withSample(bytes, atMs)
	m.Seq++
	return next
}
