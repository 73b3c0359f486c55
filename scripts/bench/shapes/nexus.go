package shapes

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// process is an engine's server.
type process struct{ *exec.Cmd }

func (p process) pid() int { return p.Process.Pid }

func (p process) close() {
	_ = p.Process.Kill() // it may have ended
	_ = p.Wait()
}

func freeAddress() (string, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	return listener.Addr().String(), listener.Close()
}

// nexus is a standalone node, asked over HTTP.
type nexus struct {
	process
	address string
}

func nexusAt(binary string) starter {
	return func(ctx context.Context, folder string, d *dataset, files string) (engine, error) {
		n, err := startNexus(ctx, binary, folder)
		if err != nil {
			return nil, err
		}
		if err := n.load(ctx, binary, folder, d, files); err != nil {
			n.close()
			return nil, err
		}
		return n, nil
	}
}

// startNexus starts a node on the data in a folder, and waits until it answers.
func startNexus(ctx context.Context, binary, folder string) (*nexus, error) {
	address, err := freeAddress()
	if err != nil {
		return nil, err
	}
	n := &nexus{process{cluster.Child(binary, "serve", "--mode=standalone", "--auth.required=false", "--data_dir="+filepath.Join(folder, "data"), "--http.listen="+address,
		"--bolt.listen=off", "--rpc.listen=off")}, address}
	if err := n.Start(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, loadLimit)
	defer cancel()
	err = cluster.Until(ctx, "Nexus", func() (bool, error) {
		_, err := n.ask(ctx, "RETURN 1", nil, loadLimit)
		return err == nil, nil
	})
	if err != nil {
		n.close()
		return nil, err
	}
	return n, nil
}

func (n *nexus) load(ctx context.Context, binary, folder string, d *dataset, files string) error {
	for _, statement := range d.schema() {
		if _, err := n.ask(ctx, statement, nil, loadLimit); err != nil {
			return err
		}
	}
	arguments := []string{"import", "--yes", "--addr=" + n.address, "--state-dir=" + folder}
	for _, t := range d.tables {
		option, file := "--label", filepath.Join(files, t.name+".csv")
		if t.from != nil {
			option = "--type"
		}
		arguments = append(arguments, option, t.name+".csv="+t.name, file)
	}
	if said, err := exec.CommandContext(ctx, binary, arguments...).CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, said)
	}
	return nil
}

func (n *nexus) ask(ctx context.Context, text string, set parameters, limit time.Duration) ([][]string, error) {
	body, err := json.Marshal(map[string]any{"query": text, "parameters": set, "timeout_ms": limit.Milliseconds()})
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+n.address+"/cypher", bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	var answer struct {
		Rows          [][]any
		Quota, Detail string
	}
	switch err := json.NewDecoder(response.Body).Decode(&answer); {
	case err != nil:
		return nil, err
	case answer.Quota == "timeout_ms" || answer.Quota == "max_query_ms":
		return nil, errTimeLimit
	case response.StatusCode != http.StatusOK:
		return nil, errors.New(answer.Detail)
	}
	return plainRows(answer.Rows), nil
}
