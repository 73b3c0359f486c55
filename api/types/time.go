package types

import "time"

// TimeRepair is the response to POST /cluster/time: the cluster's time before and after the repair.
type TimeRepair struct {
	Previous time.Time `json:"previous" doc:"The cluster's time before the repair."`
	Time     time.Time `json:"time" doc:"Its time afterwards."`
}
