package types

import "time"

// ExpiryResumption is the response to POST /cluster/expiry/resume.
type ExpiryResumption struct {
	WasPaused       bool   `json:"was_paused" doc:"This call has ended a pause of the cluster's expiry."`
	PausedDatabases int    `json:"paused_databases" doc:"How many databases still have a pause of their own, which their tenants end."`
	Warning         string `json:"warning,omitempty" doc:"Why the pause will return."`
}

// TimeRepair is the response to POST /cluster/time: the cluster's time before and after the repair.
type TimeRepair struct {
	Previous time.Time `json:"previous" doc:"The cluster's time before the repair."`
	Time     time.Time `json:"time" doc:"Its time afterwards."`
}
