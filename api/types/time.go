package types

import "time"

// TimeRepair is the response to POST /cluster/time: the cluster's time before and after the repair.
type TimeRepair struct {
	Previous time.Time `json:"previous"`
	Time     time.Time `json:"time"`
}
