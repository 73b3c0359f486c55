package api

import (
	"context"
	"fmt"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// HubEvent handles an event that the hub pushed. When it returns nil, this node has the hub's data. Errors are
// *apierror.Error.
func (s *Service) HubEvent(ctx context.Context, event hivehub.SignedEvent) error {
	err := hivehub.ErrEventSignature // without a hub no signature is valid
	if s.control != nil {
		err = s.control.Event(ctx, event)
	}
	if err != nil {
		return s.Explain(err)
	}
	return nil
}

// ControlStatus returns the state of the control plane as this node sees it. Any node answers.
func (s *Service) ControlStatus(ctx context.Context, p tenancy.Principal) (control.Status, error) {
	if err := s.Allow(p, tenancy.PermissionClusterRead); err != nil {
		return control.Status{}, err
	}
	if s.control == nil {
		return control.Status{State: hivehub.StateOff}, nil
	}
	return s.control.Status(ctx), nil
}

// SetHubIntervals changes how often HiveHub is called, and how old its data may become. Errors are hivehub.ErrConfiguration.
func (s *Service) SetHubIntervals(intervals hivehub.Intervals) error {
	if s.control == nil {
		return fmt.Errorf("%w: this node has no hub", hivehub.ErrConfiguration)
	}
	return s.control.SetIntervals(intervals)
}
