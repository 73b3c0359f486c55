package shapes

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

//go:embed kuzu.mjs
var kuzuScript []byte

// kuzuPackages are the npm packages of the engines that have Kuzu's API and dialect.
var kuzuPackages = map[string]string{kuzuName: "kuzu", ladybugName: "@ladybugdb/core"}

// kuzu is Kuzu or its successor LadybugDB in a process of Node.js. Its statements are prepared, and it has no indexes but
// the primary keys.
type kuzu struct {
	process
	requests      *json.Encoder
	answers       *json.Decoder
	name, release string
}

func (k *kuzu) version() string { return k.name + " " + k.release }

// kuzuAt starts an engine of kuzuPackages from a node_modules directory.
func kuzuAt(name, modules string) starter {
	return func(ctx context.Context, folder string, d *dataset, files string) (engine, error) {
		modules, err := filepath.Abs(modules)
		script := filepath.Join(folder, "kuzu.mjs")
		if err := cmp.Or(err, os.WriteFile(script, kuzuScript, 0o600)); err != nil {
			return nil, err
		}
		command := cluster.Child("node", script, modules, kuzuPackages[name], filepath.Join(folder, "data"))
		command.Stderr = os.Stderr
		in, inErr := command.StdinPipe()
		out, outErr := command.StdoutPipe()
		if err := cmp.Or(inErr, outErr); err != nil {
			return nil, err
		}
		if err := command.Start(); err != nil {
			return nil, err
		}
		k := &kuzu{process: process{command}, name: name, requests: json.NewEncoder(in), answers: json.NewDecoder(out)}
		var rows [][]string
		for _, statement := range append(kuzuLoad(d, files), "CALL db_version() RETURN *") {
			if rows, err = k.ask(ctx, statement, nil, loadLimit); err != nil {
				k.close()
				return nil, fmt.Errorf("%s: %w", statement, err)
			}
		}
		k.release = rows[0][0]
		return k, nil
	}
}

func kuzuLoad(d *dataset, files string) (statements []string) {
	for _, t := range d.tables {
		var fields []string
		for _, c := range t.columns {
			fields = append(fields, c.key+map[bool]string{true: " STRING", false: " INT64"}[c.isText()])
		}
		create := "CREATE NODE TABLE " + t.name + "(" + strings.Join(fields, ", ") + ", PRIMARY KEY (id))"
		if t.from != nil {
			create = "CREATE REL TABLE " + t.name + "(" + strings.Join(append([]string{"FROM " + t.from.name + " TO " + t.to.name}, fields...), ", ") + ")"
		}
		statements = append(statements, create, fmt.Sprintf("COPY %s FROM %q (header=true, auto_detect=false)", t.name, filepath.Join(files, t.name+".csv")))
	}
	return append(statements, "CHECKPOINT")
}

func (k *kuzu) ask(_ context.Context, text string, set parameters, limit time.Duration) ([][]string, error) {
	if err := k.requests.Encode(map[string]any{"text": text, "set": set, "limitMs": limit.Milliseconds()}); err != nil {
		return nil, err
	}
	var answer struct {
		Rows  [][]any
		Error string
	}
	switch err := k.answers.Decode(&answer); {
	case err != nil:
		return nil, err
	case strings.Contains(answer.Error, "Interrupted"):
		return nil, errTimeLimit
	case answer.Error != "":
		return nil, errors.New(answer.Error)
	}
	return plainRows(answer.Rows), nil
}
