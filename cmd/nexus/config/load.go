package config

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/pelletier/go-toml/v2"
	"github.com/spf13/pflag"

	"github.com/hivellm/nexus/api/codec/input"
	"github.com/hivellm/nexus/tenancy"
)

// Error is an error in the configuration and its location.
type Error struct{ Where, What string }

// Error implements error.
func (e *Error) Error() string { return e.Where + ": " + e.What }

// Load reads the file ("" = none), the environment and the flags, each overriding the one before, and validates the
// result. Below the file are the settings that an invitation left in the data directory. Errors are an [*Error], or
// the file's own if it cannot be read.
func Load(file string, environment func(string) (string, bool), flags *pflag.FlagSet) (*Config, error) {
	c, err := defaults().load(file, environment, flags)
	if err != nil {
		return nil, err
	}
	shared := filepath.Join(c.DataDir, sharedFile)
	if _, missing := os.Stat(shared); missing == nil && c.DataDir != "" && c.Mode == ModeCluster {
		c = defaults()
		if err := c.loadFile(shared, true); err != nil {
			return nil, err
		}
		c.file = ""
		if c, err = c.load(file, environment, flags); err != nil {
			return nil, err
		}
	}
	return c, c.check()
}

// load overrides c with the file, the environment and the flags.
func (c *Config) load(file string, environment func(string) (string, bool), flags *pflag.FlagSet) (*Config, error) {
	if file != "" {
		if err := c.loadFile(file, false); err != nil {
			return nil, err
		}
	}
	c.base = "" // paths of the environment and of flags are relative to the working directory
	if err := c.loadAliases(environment); err != nil {
		return nil, err
	}
	if err := checkRemoved(environment, flags); err != nil {
		return nil, err
	}
	for _, s := range settings {
		if text, ok := environment(s.environment()); ok && text != "" {
			if err := c.apply(s, text); err != nil {
				return nil, &Error{s.environment(), err.Error()}
			}
		}
	}
	if flags != nil {
		for _, s := range settings {
			if flag := flags.Lookup(s.key); flag != nil && flag.Changed {
				if err := c.apply(s, flag.Value.String()); err != nil {
					return nil, &Error{"--" + s.key, err.Error()}
				}
			}
		}
	}
	if c.Mode == ModeStandalone {
		c.setStandaloneDefaults()
	}
	return c, nil
}

// loadAliases reads the variables that HiveHub's own SDK uses.
func (c *Config) loadAliases(environment func(string) (string, bool)) error {
	for _, k := range aliases {
		s, _ := lookup(k.key)
		if text, ok := environment(k.variable); ok && text != "" {
			if err := c.apply(s, text+k.unit); err != nil {
				return &Error{k.variable, err.Error()}
			}
		}
	}
	if key, ok := environment(serviceKeyVariable); ok && key != "" {
		c.HiveHub.ServiceKey = tenancy.NewSecret(key)
		c.HiveHub.ServiceKeyFile = ""
	}
	return nil
}

// loadFile overrides c with a file. Nobody edits the file of an invitation, so its removed settings are skipped.
func (c *Config) loadFile(file string, invitation bool) error {
	content, err := os.ReadFile(file)
	if err == nil {
		content, err = input.Decode(content)
	}
	if err != nil {
		return fmt.Errorf("read the configuration file: %w", err)
	}
	c.file = file
	c.base = filepath.Dir(file)
	var tree map[string]any
	if err := toml.Unmarshal(content, &tree); err != nil {
		return &Error{file, tomlError(err)}
	}
	positions := positionsOf(content)
	for _, key := range flatten("", tree) {
		s, ok := lookup(key.name)
		switch removed := slices.Contains(RemovedSettings, key.name); {
		case removed && invitation:
			continue
		case removed:
			return removedError(positions.where(file, key.name), key.name)
		case !ok:
			return &Error{positions.where(file, key.name), fmt.Sprintf("unknown setting %q", key.name)}
		}
		text, err := key.text(s.kind)
		if err == nil {
			err = c.apply(s, text)
		}
		if err != nil {
			return &Error{positions.where(file, key.name), fmt.Sprintf("%s: %s", key.name, err)}
		}
	}
	return nil
}

// tomlError returns the text of a parser error with line and column.
func tomlError(err error) string {
	if decodeErr, ok := errors.AsType[*toml.DecodeError](err); ok {
		line, column := decodeErr.Position()
		return fmt.Sprintf("line %d, column %d: %s", line, column, strings.TrimPrefix(decodeErr.Error(), "toml: "))
	}
	return err.Error()
}

// text returns a TOML value as the text that setting.set takes.
func (k entry) text(want kind) (string, error) {
	switch v := k.value.(type) {
	case string:
		if want != kindBool && want != kindList {
			return v, nil
		}
	case bool:
		if want == kindBool {
			return strconv.FormatBool(v), nil
		}
	case int64:
		if want == kindNumber || want == kindSize {
			return strconv.FormatInt(v, 10), nil
		}
	case float64:
		if want == kindNumber || want == kindSize {
			return strconv.FormatFloat(v, 'g', -1, 64), nil
		}
	case []any:
		if want == kindList {
			return joinStrings(v)
		}
	}
	return "", fmt.Errorf("must be %s", tomlTypes[want])
}

// tomlTypes describes the TOML values that each kind accepts.
var tomlTypes = [...]string{
	kindText: "a string", kindBool: "true or false", kindList: "a list of strings",
	kindNumber: "a number or a string", kindDuration: "a string", kindSize: "a number or a string",
}

func joinStrings(items []any) (string, error) {
	texts := make([]string, 0, len(items))
	for _, item := range items {
		text, ok := item.(string)
		if !ok || strings.Contains(text, ",") {
			return "", errors.New("must be a list of strings")
		}
		texts = append(texts, text)
	}
	return strings.Join(texts, ","), nil
}

// check validates the configuration as a whole.
func (c *Config) check() error {
	where := c.file
	if where == "" {
		where = "configuration"
	}
	missing := func(key string) error { return &Error{where, key + " is required"} }
	switch {
	case c.DataDir == "":
		return missing("data_dir")
	case c.Node.Name == "":
		return missing("node.name")
	case c.HTTP.Listen == "":
		return missing("http.listen")
	case (c.HTTP.TLSCertFile == "") != (c.HTTP.TLSKeyFile == ""):
		return &Error{where, "http.tls_cert_file and http.tls_key_file must be set together"}
	case c.HiveHub.URL != "" && c.HiveHub.ServiceKeyFile == "" && c.HiveHub.ServiceKey.IsZero():
		return &Error{where, "hivehub.url requires hivehub.service_key_file, or the key in " + serviceKeyVariable}
	case c.HiveHub.URL == "" && c.HiveHub.ServiceKeyFile+c.HiveHub.EventsSecretFile != "":
		return &Error{where, "hivehub.service_key_file and hivehub.events_secret_file require hivehub.url"}
	case c.HiveHub.Fresh != 0 && c.HiveHub.Stale != 0 && c.HiveHub.Stale < c.HiveHub.Fresh:
		return &Error{where, "hivehub.stale must not be shorter than hivehub.fresh"}
	}
	if err := c.Backup.check(where); err != nil {
		return err
	}
	if err := c.checkContract(where); err != nil {
		return err
	}
	if err := c.checkOAuth(where); err != nil {
		return err
	}
	if c.Mode == ModeStandalone {
		return c.checkStandalone(where)
	}
	return c.checkCluster(where)
}
