package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/provision"
)

// devStateName is the file that describes a running development cluster to other programs.
const devStateName = "dev.json"

// devLastName keeps the content of dev.json while the cluster is stopped: the tenants' keys are stored nowhere else.
const devLastName = "dev.last.json"

// devState is dev.json (docs/CLUSTER.md).
type devState struct {
	Hub         *devHubState     `json:"hub"` // null without a hub
	Nodes       []devNodeState   `json:"nodes"`
	OperatorKey string           `json:"operator_key"`
	Tenants     []devTenantState `json:"tenants"`
}

type devHubState struct {
	URL        string `json:"url"`
	Pid        int    `json:"pid"`
	ServiceKey string `json:"service_key"`
	// Gateway and CAFile are set with --contract published, with which the nodes serve TLS.
	Gateway string `json:"gateway,omitempty"`
	CAFile  string `json:"ca_file,omitempty"`
}

type devNodeState struct {
	ID     string `json:"id"`
	Name   string `json:"name"`
	HTTP   string `json:"http"`
	Bolt   string `json:"bolt"`
	Peer   string `json:"peer"`
	Gossip string `json:"gossip"`
	Pid    int    `json:"pid"`
	Data   string `json:"data"`
	Cell   string `json:"cell,omitempty"` // "" in the first cluster
}

type devTenantState struct {
	ID     string  `json:"id"`
	Name   string  `json:"name"`
	UserID *string `json:"user_id"`
	Key    string  `json:"key"`
}

// readDevState reads the state of an earlier run, zero if there is none. It moves dev.json away, which must exist only
// while the cluster runs.
func readDevState(dir string) (devState, error) {
	if err := setAsideDevState(dir); err != nil {
		return devState{}, err
	}
	path := filepath.Join(dir, devLastName)
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return devState{}, nil
	}
	if err != nil {
		return devState{}, fmt.Errorf("read %s: %w", devLastName, err)
	}
	var state devState
	if err := json.Unmarshal(content, &state); err != nil {
		return devState{}, fmt.Errorf("%s is damaged: %w; delete it, and the tenants get new keys", path, err)
	}
	return state, nil
}

// setAsideDevState renames dev.json, if it exists.
func setAsideDevState(dir string) error {
	err := os.Rename(filepath.Join(dir, devStateName), filepath.Join(dir, devLastName))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("rename %s: %w", devStateName, err)
	}
	return nil
}

// writeDevState writes dev.json atomically.
func writeDevState(dir string, state devState) error {
	content, err := json.MarshalIndent(state, "", "  ")
	if err != nil {
		return fmt.Errorf("encode %s: %w", devStateName, err)
	}
	path := filepath.Join(dir, devStateName)
	if err := os.WriteFile(path+".new", append(content, '\n'), 0o600); err != nil {
		return fmt.Errorf("write %s: %w", devStateName, err)
	}
	if err := os.Rename(path+".new", path); err != nil {
		return fmt.Errorf("write %s: %w", devStateName, err)
	}
	return nil
}

// readDevNode reads the node of a folder.
func readDevNode(dir string) (*devNode, error) {
	if err := dropRemovedSettings(dir); err != nil {
		return nil, err
	}
	settings, err := config.Load(filepath.Join(dir, provision.FileConfig), func(string) (string, bool) { return "", false }, nil)
	if err != nil {
		return nil, err
	}
	id, err := provision.ReadNodeID(dir)
	if err != nil {
		return nil, err
	}
	bolt, _ := settings.BoltListen()
	return &devNode{dir: dir, devNodeState: devNodeState{
		ID: id, Name: settings.Node.Name, HTTP: settings.HTTP.Listen, Bolt: bolt, Peer: settings.Peer.Listen, Gossip: settings.Gossip.Listen, Data: dir,
	}}, nil
}
