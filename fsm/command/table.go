package command

import (
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// kind is a command's second byte. Log entries contain it, so a number is never changed or reused.
type kind byte

const (
	kindTermStart             kind = 1
	kindClusterInit           kind = 2
	kindCreateTenant          kind = 3
	kindUpdateTenant          kind = 4
	kindDeleteTenant          kind = 5
	kindCreateKey             kind = 6
	kindRevokeKey             kind = 7
	kindCreateDatabase        kind = 8
	kindDropDatabase          kind = 9
	kindGraphWrite            kind = 10
	kindRaiseFeatureLevel     kind = 11
	kindDigestMark            kind = 12
	kindSetClock              kind = 13
	kindRemoveMember          kind = 14
	kindMarkMember            kind = 15
	kindLedgerTick            kind = 16
	kindHubChange             kind = 17
	kindAuditHeads            kind = 18
	kindChangeTenant          kind = 19
	kindSizedWrite            kind = 20
	kindWritePart             kind = 21
	kindGiveUpWrite           kind = 22
	kindAdoptTenant           kind = 23
	kindSetDatabaseLimit      kind = 24
	kindHubPoll               kind = 25
	kindPrepareRestore        kind = 26
	kindSwapRestore           kind = 27
	kindDiscardRestore        kind = 28
	kindSetCells              kind = 29
	kindPlaceTenants          kind = 30
	kindPublishTenants        kind = 31
	kindGrantMove             kind = 32
	kindNoteDirectory         kind = 33
	kindMoveTenant            kind = 34
	kindBeginArrival          kind = 35
	kindAddArrivingRecords    kind = 36
	kindSealArrival           kind = 37
	kindAddArrivingHistory    kind = 38
	kindSetPlans              kind = 39
	kindApplyPlans            kind = 40
	kindResetLimits           kind = 41
	kindPublishFacts          kind = 42
	kindCreateWithSettings    kind = 43
	kindChangeWithSettings    kind = 44
	kindHubChangeWithSettings kind = 45
	kindHubPollWithSettings   kind = 46
	kindExpectBackups         kind = 47
	kindGuardedSwap           kind = 48
	kindNoteStatuses          kind = 49
	kindReassignKey           kind = 50
	kindAddTombstone          kind = 51
	kindPrepareCopy           kind = 52
	kindSwapCopy              kind = 53
	kindChangeDatabase        kind = 54
	kindResumeExpiry          kind = 55
	kindExtendedSeal          kind = 56
	kindCopyDirectory         kind = 57
	kindCreateWithWrite       kind = 58
	kindNoteKeyOrigins        kind = 59
	kindRecordRequest         kind = 60
	kindHubUpdate             kind = 61
	kindReportedSeal          kind = 62
	kindGuardedChange         kind = 63
	kindMergeRecords          kind = 64
	kindGrantTenantID         kind = 65
	kindBeginImport           kind = 66
	kindAdmitTenant           kind = 67
	kindSealImport            kind = 68
	kindFinishImport          kind = 69
	kindDeleteLostTenant      kind = 70
)

// row holds the properties of one kind of command.
type row struct {
	make func() Command
	// level is the feature level that the cluster must have before the kind may be proposed.
	level uint32
	// administrative is true if the command changes permissions or members.
	administrative bool
}

// table has a row for each kind.
var table = [...]row{
	kindTermStart:             {make: func() Command { return &TermStart{} }, level: LevelFirst},
	kindClusterInit:           {make: func() Command { return &ClusterInit{} }, level: LevelFirst, administrative: true},
	kindCreateTenant:          {make: func() Command { return &CreateTenant{} }, level: LevelFirst, administrative: true},
	kindUpdateTenant:          {make: func() Command { return &UpdateTenant{} }, level: LevelFirst, administrative: true},
	kindDeleteTenant:          {make: func() Command { return &DeleteTenant{} }, level: LevelFirst, administrative: true},
	kindCreateKey:             {make: func() Command { return &CreateKey{} }, level: LevelFirst, administrative: true},
	kindRevokeKey:             {make: func() Command { return &RevokeKey{} }, level: LevelFirst, administrative: true},
	kindCreateDatabase:        {make: func() Command { return &CreateDatabase{} }, level: LevelFirst, administrative: true},
	kindDropDatabase:          {make: func() Command { return &DropDatabase{} }, level: LevelFirst, administrative: true},
	kindGraphWrite:            {make: func() Command { return &GraphWrite{} }, level: LevelFirst},
	kindRaiseFeatureLevel:     {make: func() Command { return &RaiseFeatureLevel{} }, level: LevelFirst, administrative: true},
	kindDigestMark:            {make: func() Command { return &DigestMark{} }, level: LevelFirst},
	kindSetClock:              {make: func() Command { return &SetClock{} }, level: LevelFirst, administrative: true},
	kindRemoveMember:          {make: func() Command { return &RemoveMember{} }, level: LevelFirst, administrative: true},
	kindMarkMember:            {make: func() Command { return &MarkMember{} }, level: LevelFirst, administrative: true},
	kindLedgerTick:            {make: func() Command { return &LedgerTick{} }, level: LevelFirst},
	kindHubChange:             {make: func() Command { return &HubChange{} }, level: LevelFirst, administrative: true},
	kindAuditHeads:            {make: func() Command { return &AuditHeads{} }, level: LevelFirst},
	kindChangeTenant:          {make: func() Command { return &ChangeTenant{} }, level: LevelSizedWrites, administrative: true},
	kindSizedWrite:            {make: func() Command { return &GraphWrite{Size: &Size{}} }, level: LevelSizedWrites},
	kindWritePart:             {make: func() Command { return &GraphWrite{Size: &Size{}, Part: &Part{}} }, level: LevelLargeWrites},
	kindGiveUpWrite:           {make: func() Command { return &GiveUpWrite{} }, level: LevelLargeWrites},
	kindAdoptTenant:           {make: func() Command { return &AdoptTenant{} }, level: LevelOperations, administrative: true},
	kindSetDatabaseLimit:      {make: func() Command { return &SetDatabaseLimit{} }, level: LevelBounds, administrative: true},
	kindHubPoll:               {make: func() Command { return &HubPoll{} }, level: LevelPublishedHub, administrative: true},
	kindPrepareRestore:        {make: func() Command { return &PrepareRestore{} }, level: LevelRestoreInPlace, administrative: true},
	kindSwapRestore:           {make: func() Command { return &SwapRestore{} }, level: LevelRestoreInPlace, administrative: true},
	kindDiscardRestore:        {make: func() Command { return &DiscardRestore{} }, level: LevelRestoreInPlace, administrative: true},
	kindSetCells:              {make: func() Command { return &SetCells{} }, level: LevelCells, administrative: true},
	kindPlaceTenants:          {make: func() Command { return &PlaceTenants{} }, level: LevelCells},
	kindPublishTenants:        {make: func() Command { return &PublishTenants{} }, level: LevelCells},
	kindGrantMove:             {make: func() Command { return &GrantMove{} }, level: LevelCells},
	kindNoteDirectory:         {make: func() Command { return &NoteDirectory{} }, level: LevelCells},
	kindMoveTenant:            {make: func() Command { return &MoveTenant{} }, level: LevelCells, administrative: true},
	kindBeginArrival:          {make: func() Command { return &BeginArrival{} }, level: LevelCells, administrative: true},
	kindAddArrivingRecords:    {make: func() Command { return &AddArrivingRecords{} }, level: LevelCells},
	kindSealArrival:           {make: func() Command { return &SealArrival{} }, level: LevelCells, administrative: true},
	kindAddArrivingHistory:    {make: func() Command { return &AddArrivingHistory{} }, level: LevelOneService},
	kindSetPlans:              {make: func() Command { return &SetPlans{} }, level: LevelPlans, administrative: true},
	kindApplyPlans:            {make: func() Command { return &ApplyPlans{} }, level: LevelPlans},
	kindResetLimits:           {make: func() Command { return &ChangeTenant{Reset: &LimitReset{}} }, level: LevelPlans, administrative: true},
	kindPublishFacts:          {make: func() Command { return &PublishTenants{Facts: &Facts{}} }, level: LevelRestores},
	kindCreateWithSettings:    {make: func() Command { return &CreateTenant{Settings: someSettings()} }, level: LevelCypher, administrative: true},
	kindChangeWithSettings:    {make: func() Command { return &ChangeTenant{Settings: someSettings()} }, level: LevelCypher, administrative: true},
	kindHubChangeWithSettings: {make: func() Command { return &HubChange{Settings: someSettings()} }, level: LevelCypher, administrative: true},
	kindHubPollWithSettings:   {make: func() Command { return &HubPoll{Settings: someSettings()} }, level: LevelCypher, administrative: true},
	kindExpectBackups:         {make: func() Command { return &ExpectBackups{} }, level: LevelExpectBackups},
	kindGuardedSwap:           {make: func() Command { return &SwapRestore{Guard: &SwapGuard{}} }, level: LevelGuardedSwaps, administrative: true},
	kindReassignKey:           {make: func() Command { return &ReassignKey{} }, level: LevelKeyOrigins},
	kindAddTombstone:          {make: func() Command { return &AddTombstone{} }, level: LevelLastingRevocations},
	kindNoteStatuses:          {make: func() Command { return &NoteStatuses{} }, level: LevelLastingRevocations},
	kindNoteKeyOrigins:        {make: func() Command { return &NoteKeyOrigins{} }, level: LevelKeyOrigins},
	kindCopyDirectory:         {make: func() Command { return &CopyDirectory{} }, level: LevelLastingRevocations},
	kindPrepareCopy:           {make: func() Command { return &PrepareCopy{} }, level: LevelCopies},
	kindSwapCopy:              {make: func() Command { return &SwapCopy{} }, level: LevelCopies, administrative: true},
	kindChangeDatabase:        {make: func() Command { return &ChangeDatabase{} }, level: LevelCopies, administrative: true},
	kindCreateWithWrite:       {make: func() Command { return &CreateWithWrite{} }, level: LevelCapture, administrative: true},
	kindResumeExpiry:          {make: func() Command { return &ResumeExpiry{} }, level: LevelExpiry, administrative: true},
	kindReportedSeal:          {make: func() Command { return &SealArrival{More: &SealExtension{Reported: &hivehub.Reported{}}} }, level: LevelHubSDK, administrative: true},
	kindHubUpdate:             {make: func() Command { return &HubUpdate{} }, level: LevelHubSDK, administrative: true},
	kindExtendedSeal:          {make: func() Command { return &SealArrival{More: &SealExtension{}} }, level: LevelCopies, administrative: true},
	kindGuardedChange:         {make: func() Command { return &ChangeDatabase{Expected: new(tenancy.DatabaseID)} }, level: LevelDatabaseIDs, administrative: true},
	kindMergeRecords:          {make: func() Command { return &MergeRecords{} }, level: LevelIdentities, administrative: true},
	kindGrantTenantID:         {make: func() Command { return &GrantTenantID{} }, level: LevelIdentities},
	kindBeginImport:           {make: func() Command { return &BeginImport{} }, level: LevelIdentities, administrative: true},
	kindAdmitTenant:           {make: func() Command { return &AdmitTenant{} }, level: LevelIdentities, administrative: true},
	kindSealImport:            {make: func() Command { return &SealImport{} }, level: LevelIdentities},
	kindFinishImport:          {make: func() Command { return &FinishImport{} }, level: LevelIdentities, administrative: true},
	kindDeleteLostTenant:      {make: func() Command { return &DeleteLostTenant{} }, level: LevelIdentities, administrative: true},
	kindRecordRequest:         {make: func() Command { return &RecordRequest{} }, level: LevelRequestRecords},
}

// known returns the row of a kind.
func known(k kind) (row, bool) {
	if int(k) >= len(table) || table[k].make == nil {
		return row{}, false
	}
	return table[k], true
}

// KindOf returns the kind of an encoded command, or 0 if there is none.
func KindOf(encoded []byte) uint8 {
	if len(encoded) < 2 {
		return 0
	}
	return encoded[1]
}

// Administrative reports whether a command changes permissions or members.
func Administrative(c Command) bool { return table[c.kind()].administrative }

// Level is the feature level that a cluster must have before the command may be proposed.
func Level(c Command) uint32 {
	if hasHubKey(c) {
		return LevelHubSDK
	}
	if key, ok := c.(*CreateKey); ok && !key.Record.Narrowing.Binding.Restriction().IsZero() {
		return LevelRoles
	}
	if key, ok := c.(*CreateKey); ok && !key.Record.Narrowing.IsZero() {
		return LevelNarrowKeys
	}
	if hasAccountWithSettings(c) {
		return LevelCypher
	}
	if limitsDerivedKeys(c) {
		return max(LevelPlans, table[c.kind()].level)
	}
	return table[c.kind()].level
}
