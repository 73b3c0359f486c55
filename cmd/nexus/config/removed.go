package config

import "github.com/spf13/pflag"

// RemovedSettings configured calls that HiveHub's SDK does not have. A node refuses them, because starting without them would
// silently end the keys that were validated through those calls.
var RemovedSettings = []string{"hivehub.validate_keys", "hivehub.key_lifetime", "hivehub.limits_route", "hivehub.usage_fields"}

func removedError(where, key string) error {
	return &Error{where, key + ` is gone, because HiveHub has no such call. Keys that the hub validated no longer work: ` +
		`first replace them with "nexus key create", and then remove this setting (see CHANGELOG.md)`}
}

// checkRemoved returns an error if the environment or the flags, which may be nil, have a removed setting.
func checkRemoved(environment func(string) (string, bool), flags *pflag.FlagSet) error {
	for _, key := range RemovedSettings {
		variable := setting{key: key}.environment()
		if text, _ := environment(variable); text != "" {
			return removedError(variable, key)
		}
		if flags != nil && flags.Changed(key) {
			return removedError("--"+key, key)
		}
	}
	return nil
}
