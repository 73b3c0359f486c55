package transaction

import (
	"cmp"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// validator checks the permissions and arguments of transaction steps. The leader repeats the checks of the entry node.
type validator struct {
	machine     *fsm.StateMachine
	gate        *admission.Gate
	ids         *tx.Sealer
	preparer    *statement.Preparer
	consistency *statement.ConsistencyResolver
}

func (v *validator) checkBegin(p tenancy.Principal, spec *TxSpec) error {
	if err := v.gate.Check(p, tenancy.PermissionTx); err != nil {
		return err
	}
	return v.checkSpec(p, spec)
}

func (v *validator) checkHold(p tenancy.Principal, spec *TxSpec) error {
	if err := v.preparer.CheckAnyQuery(p); err != nil {
		return err
	}
	if spec.Idle == 0 {
		spec.Idle = tx.MaxIdle // a lost client is detected by its connection
	}
	return v.checkSpec(p, spec)
}

// checkSpec validates spec, caps its idle timeout, and names the caller's home database if it has none.
func (v *validator) checkSpec(p tenancy.Principal, spec *TxSpec) error {
	if spec.Bookmark != "" {
		if _, err := v.consistency.OpenBookmark(p.Tenant(), spec.Bookmark); err != nil {
			return err
		}
	}
	spec.Idle = min(spec.Idle, tx.MaxIdle)
	spec.ReadOnly = spec.ReadOnly || p.Restricted()
	spec.Database = cmp.Or(spec.Database, p.Binding().Home())
	return tenancy.CheckDatabaseName(tenancy.CanonicalDatabase(spec.Database))
}

// checkStatement parses and authorizes a statement. It runs before the transaction is looked up.
func (v *validator) checkStatement(request statement.Request) (*cypher.Query, error) {
	query, err := v.preparer.Parse(request)
	if err != nil {
		return nil, err
	}
	if request.OnPlan != nil {
		request.OnPlan(statement.Permission(query.Kind()))
	}
	if err := v.gate.Check(request.Principal, statement.Permission(query.Kind())); err != nil {
		return nil, err
	}
	if request.ReadOnly && query.Writes() {
		return nil, apierror.ReadOnly("The request is for reading, but this statement writes")
	}
	if request.Consistency != "" || request.Bookmark != "" {
		return nil, apierror.New(apierror.BadRequest, "A statement in a transaction cannot have a consistency or a bookmark")
	}
	return query, nil
}

// openID decodes the id of a transaction that is to be committed or rolled back, and checks the permission for that. A held
// transaction needs no permission, because its id is known only to nodes.
func (v *validator) openID(p tenancy.Principal, text string) (tx.ID, error) {
	id, err := v.ids.OpenFor(p, text)
	if err == nil && id.Held {
		return id, nil
	}
	if refused := v.gate.Check(p, tenancy.PermissionTx); refused != nil {
		return tx.ID{}, refused
	}
	return id, err
}

// checkDatabase returns an error if a statement names a database other than its transaction's own.
func checkDatabase(named, own string) error {
	if named != "" && tenancy.CanonicalDatabase(named) != own {
		return apierror.New(apierror.BadRequest, "The transaction belongs to the database %q", own)
	}
	return nil
}

// errReadOnlyTx rejects a write in a read-only transaction.
var errReadOnlyTx = apierror.ReadOnly("The transaction began with access_mode read and does not accept statements that write")
