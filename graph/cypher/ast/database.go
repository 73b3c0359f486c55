package ast

// CreateDatabase is CREATE DATABASE.
type CreateDatabase struct {
	Span
	Name        SchemaName
	IfNotExists bool
	// CopyOf is the database after AS COPY OF, or nil. Replace is OR REPLACE, which needs one.
	CopyOf  *SchemaName
	Replace bool
}

// DropDatabase is DROP DATABASE.
type DropDatabase struct {
	Span
	Name     SchemaName
	IfExists bool
}

func (*CreateDatabase) statement() {}
func (*DropDatabase) statement()   {}

func (p *printer) createDatabase(x *CreateDatabase) {
	p.write("CREATE ")
	if x.Replace {
		p.write("OR REPLACE ")
	}
	p.write("DATABASE ")
	p.schemaName(&x.Name)
	if x.IfNotExists {
		p.write(" IF NOT EXISTS")
	}
	if x.CopyOf != nil {
		p.write(" AS COPY OF ")
		p.schemaName(x.CopyOf)
	}
}
