package cluster

import "testing"

func TestOverlayRateHeaders_AppliesToTheSource(t *testing.T) {
	root, err := Root()
	if err == nil {
		err = overlayRateHeaders(root, t.TempDir(), map[string]string{})
	}
	if err != nil {
		t.Fatal(err)
	}
}
