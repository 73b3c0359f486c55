package ast

// InTransactions is what follows CALL { … }: `IN 2 CONCURRENT TRANSACTIONS OF 100 ROWS ON ERROR CONTINUE REPORT STATUS AS s`.
type InTransactions struct {
	Span
	// Concurrent is true if CONCURRENT is written. Workers is the number before it, nil when absent.
	Concurrent bool
	Workers    Expr
	// Rows is the size of a batch, nil when absent.
	Rows    Expr
	OnError OnError
	// RetryFor is the seconds of ON ERROR RETRY, nil when absent. No batch fails for a cause that a retry could end.
	RetryFor Expr
	// Disjoint is true if DISJOINT BY is written, and DisjointBy has its expressions, or is nil. Batches never overlap, so they are only checked.
	Disjoint   bool
	DisjointBy *ListLiteral
	// Status is nil when absent.
	Status *Variable
}

// OnError says what follows when a batch fails.
type OnError uint8

// The values of OnError.
const (
	OnErrorFail     OnError = iota // the query fails
	OnErrorContinue                // the next batch
	OnErrorBreak                   // no further batch
)

var onErrorText = [...]string{OnErrorFail: "FAIL", OnErrorContinue: "CONTINUE", OnErrorBreak: "BREAK"}

// String returns the keyword.
func (o OnError) String() string { return onErrorText[o] }

func (p *printer) inTransactions(t *InTransactions) {
	if t == nil {
		return
	}
	p.write(" IN ")
	if t.Workers != nil {
		p.expr(t.Workers)
		p.write(" ")
	}
	if t.Concurrent {
		p.write("CONCURRENT ")
	}
	p.write("TRANSACTIONS")
	if t.Rows != nil {
		p.write(" OF ")
		p.expr(t.Rows)
		p.write(" ROWS")
	}
	if t.DisjointBy != nil {
		p.write(" DISJOINT BY (")
		p.list(t.DisjointBy.Items)
		p.write(")")
	}
	if t.RetryFor != nil {
		p.bound(" ON ERROR RETRY FOR ", t.RetryFor)
		p.write(" SECONDS THEN ", t.OnError.String())
	} else if t.OnError != OnErrorFail {
		p.write(" ON ERROR ", t.OnError.String())
	}
	if t.Status != nil {
		p.write(" REPORT STATUS AS ")
		p.variable(t.Status)
	}
}
