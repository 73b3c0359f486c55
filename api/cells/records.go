package cells

import (
	"cmp"
	"context"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// A cell sends the home a tenant's record with each publication, and all its records whenever it compares. The home merges them, and
// answers with what it knows besides. Merging is a union, so calls may be lost, repeated or reordered, and either side may be restored.
//
// An example: east is backed up, and an operator then suspends its tenant t7. East is restored, with t7 active. The home's answer has
// the hold, so east suspends t7 before its first request. If the home had been restored instead, east's record would bring it the hold.

// mergeRecords is served by every cell at command.LevelIdentities. Any other answers NOT_FOUND.
var mergeRecords = method[packed[*command.MergeRecords], mergedRecords]{name: "merge-records"}

// mergedRecords has the home's versions of the first records of a call, without those to which it adds nothing.
type mergedRecords struct {
	News packed[*command.MergeRecords]
	// Answered counts those first records.
	Answered int
}

// recordBytesTogether bounds the records of one call or command, unless one alone is larger.
const recordBytesTogether = 512 << 10

// sizeOf is not less than the size of an encoded record.
func sizeOf(r *tenancy.Record) int {
	size := 64 + 18*len(r.Keys)
	for _, fact := range r.Facts {
		size += 60 + len(fact.Name) + len(fact.Key)
	}
	return size
}

func (h *home) serveMerge(ctx context.Context, from tenancy.CellID, request packed[*command.MergeRecords]) (answer mergedRecords, err error) {
	if h.Machine.FeatureLevel() < command.LevelIdentities {
		return answer, apierror.New(apierror.NotFound, "Cell %s keeps no records yet", h.nameOf(h.cells().Self))
	}
	sent, err := request.unpack()
	if err != nil {
		return answer, err
	}
	if from != h.cells().Self {
		if err := h.storeRecords(ctx, sent.Records, sent.Current); err != nil {
			return answer, err
		}
	}
	if h.directory.checkFor(from, 0) != nil { // only the home answers, and only when all cells have reported
		return mergedRecords{Answered: len(sent.Records)}, nil
	}
	news := &command.MergeRecords{}
	for size := 0; answer.Answered < len(sent.Records) && size < recordBytesTogether; answer.Answered++ {
		theirs := sent.Records[answer.Answered]
		own, err := h.Machine.Directory().Verdict(theirs.Tenant)
		if err != nil {
			return answer, err
		}
		if !theirs.Merged(own).Equal(theirs) {
			news.Records = append(news.Records, own)
			size += sizeOf(&own)
		}
	}
	answer.News, err = pack(news)
	return answer, err
}

// storeRecords merges those of another cell's records that add anything.
func (c *Config) storeRecords(ctx context.Context, records []tenancy.Record, current bool) error {
	news := &command.MergeRecords{Current: current}
	for _, record := range records {
		if rest, lacks, err := c.Machine.Directory().Lacks(record); err != nil {
			return err
		} else if lacks {
			news.Records = append(news.Records, rest)
		}
	}
	if len(news.Records) == 0 {
		return nil
	}
	_, err := c.propose(ctx, news)
	return err
}

// sendRecords sends the first records of some tenants to a cell. It returns no records if either cell keeps none yet.
func (l *links) sendRecords(ctx context.Context, to tenancy.CellID, ids []tenancy.ID) (sent []tenancy.Record, answer mergedRecords, _ error) {
	if l.Machine.FeatureLevel() < command.LevelIdentities {
		return nil, answer, nil
	}
	c := &command.MergeRecords{Current: !l.cells().Unconfirmed}
	size := 0
	for _, id := range ids[:min(len(ids), command.MaxPlacements)] {
		record, err := l.Machine.Directory().Record(id)
		if err != nil {
			return nil, answer, err
		}
		c.Records = append(c.Records, record)
		size += sizeOf(&record)
		if size >= recordBytesTogether {
			break
		}
	}
	request, err := pack(c)
	if err == nil {
		answer, err = mergeRecords.call(ctx, l, to, request)
	}
	if apierror.CodeOf(err) == apierror.NotFound {
		return nil, answer, nil
	}
	return c.Records, answer, err
}

// exchangeRecords merges the records of tenants with the home's. With settle, this cell's tenants then take their names and statuses
// from them.
func (l *links) exchangeRecords(ctx context.Context, ids []tenancy.ID, settle bool) error {
	for len(ids) > 0 {
		sent, answer, err := l.sendRecords(ctx, tenancy.HomeCell, ids)
		if err != nil || len(sent) == 0 {
			return err
		}
		sent = sent[:min(len(sent), max(1, answer.Answered))]
		switch {
		case !settle:
		case answer.News != nil:
			err = l.settleRecords(ctx, sent, answer.News)
		case l.cells().Unconfirmed:
			err = errIncomplete
		}
		if err != nil {
			return err
		}
		ids = ids[len(sent):]
	}
	return nil
}

func (l *links) settleRecords(ctx context.Context, sent []tenancy.Record, answer packed[*command.MergeRecords]) error {
	news, err := answer.unpack()
	if err != nil {
		return err
	}
	c := &command.MergeRecords{Settle: true}
	rest := news.Records
	directory := l.Machine.Directory()
	for _, record := range sent {
		if len(rest) > 0 && rest[0].Tenant == record.Tenant {
			record = record.Merged(rest[0])
			rest = rest[1:]
		}
		record, lacks, badRecord := directory.Lacks(record)
		unsettled, badAccount := directory.Unsettled(record.Tenant)
		if err := cmp.Or(badRecord, badAccount); err != nil {
			return err
		}
		if lacks || unsettled {
			c.Records = append(c.Records, record)
		}
	}
	if len(c.Records) > 0 {
		_, err = l.propose(ctx, c)
	}
	return err
}

// errRepairLevel says why a service that is not wholly upgraded cannot finish a restore.
func errRepairLevel(who string) error {
	return apierror.New(apierror.Conflict, `%s is below feature level %d, which cells need after a restore: upgrade it, and run "nexus upgrade finalize" there`, who, command.LevelIdentities)
}

// checkKeepsRecords refuses to take part in the repair of a restore unless the home and the asking cell both keep records.
func (d *directory) checkKeepsRecords(from tenancy.CellID) error {
	if d.machine.FeatureLevel() < command.LevelIdentities {
		return errRepairLevel("The home")
	}
	report, _ := d.rooms.last(from)
	if report == nil {
		return apierror.New(apierror.NotReady, "The cell has not reported to this leader of the home yet")
	}
	if cell, known := d.machine.Registry().Cells().Cell(from); known && report.Level < command.LevelIdentities {
		return errRepairLevel("Cell " + cell.Name)
	}
	return nil
}
