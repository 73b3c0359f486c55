package cells

import (
	"fmt"

	"github.com/hivellm/nexus/tenancy"
)

// The conditions of a cell.
const (
	ConditionReady = "ready"
	// ConditionUnconfirmed is that of a restored cell which serves no tenant yet.
	ConditionUnconfirmed = "unconfirmed"
	ConditionSilent      = "silent"
	// ConditionUnknown is that of every cell while the home cannot be asked.
	ConditionUnknown = "unknown"
)

func rejoin(name string) string {
	return fmt.Sprintf(`after a restore, run "nexus cell add %s --replace" at the home and "nexus cell join" at the cell`, name)
}

// Condition returns the cell's condition as the home sees it, and what an operator can do about it.
func (s *Status) Condition() (condition, next string) {
	switch {
	case s.Silent():
		return ConditionSilent, "start it, and let it reach the home's peer ports; " + rejoin(s.Name)
	case s.Report.Unconfirmed && s.Report.Disagreement != "":
		return ConditionUnconfirmed, s.Report.Disagreement
	case s.Report.Unconfirmed && s.ID == tenancy.HomeCell:
		return ConditionUnconfirmed, "it waits until every other cell has reported at feature level 24, or is removed"
	case s.Report.Unconfirmed:
		return ConditionUnconfirmed, "it waits until the home is ready, and the targets of its last moves answer"
	}
	return ConditionReady, ""
}

// ConditionWithoutHome is Status.Condition for an overview that the home has not answered.
func (o *Overview) ConditionWithoutHome(cell *tenancy.Cell) (condition, next string) {
	if cell.ID == o.Self && o.Unconfirmed {
		return ConditionUnconfirmed, rejoin(cell.Name)
	}
	return ConditionUnknown, ""
}
