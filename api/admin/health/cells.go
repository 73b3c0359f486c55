package health

import "github.com/hivellm/nexus/api/cells"

// addCells adds a finding about each cell, of which a single cluster has none. Only this cell's own fault is a failure.
func (f *facts) addCells(d *Diagnosis) {
	const check = "cells"
	o := &f.cells
	if o.Removed {
		d.Add(check, "", Failure.Because("this cell was removed from its service, and serves no tenant").Next("export what you need and stop it, or: nexus cell leave"))
		return
	}
	if o.HomeError != "" {
		finding := Warning.Because("%s: tenants work on, but none is placed or moved", o.HomeError).Next("nexus doctor, at the home")
		for _, cell := range o.Cells {
			if condition, next := o.ConditionWithoutHome(&cell.Cell); condition == cells.ConditionUnconfirmed {
				finding = Failure.Because("%s was restored and serves no tenant: %s", cell.Name, o.HomeError).Next(next)
			}
		}
		d.Add(check, "", finding)
		return
	}
	for _, cell := range o.Cells {
		for _, finding := range differences(o, &cell) {
			d.Add(check, "", finding)
		}
		switch condition, next := cell.Condition(); {
		case condition == cells.ConditionSilent:
			d.Add(check, "", Warning.Because("%s does not report to the home", cell.Name).Next(next))
		case condition == cells.ConditionUnconfirmed && cell.ID == o.Self:
			d.Add(check, "", Failure.Because("%s was restored and serves no tenant", cell.Name).Next(next))
		case condition == cells.ConditionUnconfirmed:
			d.Add(check, "", Warning.Because("%s was restored and serves no tenant", cell.Name).Next(next))
		case cell.Report.Blocked > 0:
			d.Add(check, "", Warning.Because("%s cannot leave %s now; %s", plural(cell.Report.Blocked, "tenant"), cell.Name, cell.Report.Obstacle).Next("nexus cell moves"))
		case cell.ID == o.Self:
			d.Add(check, "", OK.Because("%s is %s, with %s, among %s", cell.Name, cell.State, plural(cell.Report.Tenants, "tenant"), plural(len(o.Cells), "cell")))
		}
	}
}
