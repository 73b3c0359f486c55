package node

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

func TestControlSettings_WarnOfAContractThatNobodyChose(t *testing.T) {
	for _, contract := range []string{"", hivehub.ContractExtended, hivehub.ContractPublished} {
		var log strings.Builder
		hub := config.HiveHub{URL: "https://hub.example", Contract: contract}
		_, err := controlSettings(hub, hubSecrets{serviceKey: tenancy.NewSecret("key")}, nil, slog.New(slog.NewTextHandler(&log, nil)))
		if warned := strings.Contains(log.String(), "hivehub.contract"); err != nil || warned != (contract == "") {
			t.Errorf("contract %q: got %v and the log %q", contract, err, &log)
		}
	}
}
