package health

import (
	"fmt"
	"strings"

	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/tenancy"
)

const rename = "nexus tenant set id:ID --name NAME"

// differences returns how a cell differs from the directory and from the home, which is the first cell.
func differences(o *cells.Overview, cell *cells.Status) (found []Finding) {
	r := cell.Report
	home := o.Cells[0].Report
	grave := Warning
	if r == nil {
		return nil
	}
	if cell.ID == o.Self {
		grave = Failure
	}
	discard := "nexus cell discard " + cell.Name + " ID --yes"
	if r.LostCount > 0 {
		found = append(found, grave.Because("%s has lost %s", cell.Name, listTenants(r.Lost, r.LostCount)).
			Next("nexus tenant import BACKUP --tenant id:ID --same-tenant, with a backup of any cell that had it; to give one up: nexus tenant delete id:ID --yes"))
	}
	if r.StrandedCount > 0 {
		found = append(found, grave.Because("removed cells have lost %s", listTenants(r.Stranded, r.StrandedCount)).
			Next("nexus tenant import BACKUP --tenant id:ID --same-tenant, with a backup of any cell that had it; to give one up: nexus tenant delete id:ID --yes"))
	}
	if r.DivergedCount > 0 {
		found = append(found, Warning.Because("%s keeps diverged copies, which have unserved writes, or whose tenants were deleted, moved or lost since its backup, of %s", cell.Name, listTenants(r.Diverged, r.DivergedCount)).
			Next("nexus tenant export id:ID FILE --cell "+cell.Name+", which nexus tenant import can put beside the tenant or in its place; then "+discard))
	}
	if len(r.Unnamed) > 0 {
		found = append(found, Warning.Because("a restore has left tenants of %s without their names: %s", cell.Name, strings.Trim(fmt.Sprint(r.Unnamed), "[]")).Next(rename))
	}
	for _, pair := range r.Namesakes {
		found = append(found, Failure.Because("%s in %s has the name of %s, so each may get the other's tokens and commands", pair[0], cell.Name, pair[1]).
			Next(rename+"; delete one that a restore has revived"))
	}
	if r.Disagreement != "" {
		found = append(found, grave.Because("%s does not agree with the home: %s", cell.Name, r.Disagreement).Next("do that, then: nexus doctor"))
	}
	if home != nil && home.OAuth != "" && r.OAuth != "" && r.OAuth != home.OAuth {
		found = append(found, Warning.Because("the [oauth] settings differ: %s has %s, and the home %s", cell.Name, r.OAuth, home.OAuth).Next("give all cells the same"))
	}
	return found
}

func listTenants(first []tenancy.ID, all int) string {
	text := plural(all, "tenant") + ": " + strings.Trim(fmt.Sprint(first), "[]")
	if all > len(first) {
		text += " …"
	}
	return text
}
