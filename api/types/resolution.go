package types

// The actions of a Resolution.
const (
	// ResolveRecreate creates a lost tenant without data, and ResolveServe ends its loss once it is filled.
	ResolveRecreate = "recreate"
	ResolveServe    = "serve"
	// ResolveDiscard gives up a lost tenant, or deletes a diverged copy.
	ResolveDiscard = "discard"
	// ResolveSucceed says that the tenant has taken the place of one that was lost with a removed cell.
	ResolveSucceed = "succeed"
)

// Resolution is the body of POST /admin/tenants/{id}/resolve.
type Resolution struct {
	Action      string `json:"action" enum:"recreate,serve,discard,succeed" doc:"recreate makes a lost tenant without data, and serve ends its loss once it is filled. discard gives it up, or deletes a diverged copy. succeed says that the tenant has taken the place of one that was lost with a removed cell."`
	Account     string `json:"account,omitempty" doc:"For recreate: the tenant's record from a backup, in hexadecimal."`
	Force       bool   `json:"force,omitempty" doc:"For recreate: the record may have another name or user than the lost tenant."`
	Suspended   bool   `json:"suspended,omitempty" doc:"For serve: its backup has the tenant as suspended, which holds unless a cell knows a later change of its status."`
	StatusMs    int64  `json:"status_ms,omitempty" range:"0,9007199254740991" doc:"For serve: since when the backup has the tenant as suspended or active, in milliseconds since 1970."`
	StatusEpoch int64  `json:"status_epoch,omitempty" range:"0,9007199254740991" doc:"For serve: the epoch of its location at that time."`
	Predecessor string `json:"predecessor,omitempty" doc:"For succeed: the id of that one."`
}
