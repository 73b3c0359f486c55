package config

import (
	"maps"
	"reflect"
	"slices"
	"strings"
)

// source is the text that a setting was given, and the directory of its relative paths.
type source struct{ text, base string }

// apply sets a setting, and records its text for Reload.
func (c *Config) apply(s setting, text string) error {
	if c.given == nil {
		c.given = map[string]source{}
	}
	c.given[s.key] = source{text, c.base}
	return s.set(c, text)
}

// effect returns the defaults with only one setting of c applied. Two spellings of one value have the same effect.
func (c *Config) effect(s setting) *Config {
	only := defaults()
	if given, ok := c.given[s.key]; ok {
		only.base = given.base
		_ = s.set(only, given.text) // it succeeded when c was loaded
		only.base = ""
	}
	return only
}

// The settings that a running node can change, besides those of the table backup.
var (
	reloadableLog = []string{"log.level", "log.slow_query", "log.slow_query_text"}
	reloadableHub = []string{"hivehub.poll", "hivehub.usage_every", "hivehub.fresh", "hivehub.stale"}
)

// Reloaded is the outcome of Reload.
type Reloaded struct {
	// Config has the new values of the settings in Changed, and the old values of all others.
	Config *Config
	// Changed and NeedRestart are the keys of the settings whose values differ.
	Changed, NeedRestart []string
}

// Reload compares the configuration of a running node with a newly loaded one. It changes neither.
func (c *Config) Reload(next *Config) Reloaded {
	merged := *c
	merged.given = map[string]source{}
	maps.Copy(merged.given, c.given)
	merged.Log.Level = next.Log.Level
	merged.Log.SlowQuery = next.Log.SlowQuery
	merged.Log.SlowQueryText = next.Log.SlowQueryText
	merged.Backup = next.Backup
	// Intervals that were written for another hub or contract are not applied to the running one.
	sameHub := c.HiveHub.URL != "" && c.Shared()["hivehub.url"] == next.Shared()["hivehub.url"] &&
		c.Shared()["hivehub.contract"] == next.Shared()["hivehub.contract"]
	if hub := next.HiveHub; sameHub {
		merged.HiveHub.Poll = hub.Poll
		merged.HiveHub.UsageEvery = hub.UsageEvery
		merged.HiveHub.Fresh = hub.Fresh
		merged.HiveHub.Stale = hub.Stale
	}
	r := Reloaded{Config: &merged}
	for _, s := range settings {
		switch {
		case reflect.DeepEqual(c.effect(s), next.effect(s)):
		case strings.HasPrefix(s.key, "backup."), slices.Contains(reloadableLog, s.key), sameHub && slices.Contains(reloadableHub, s.key):
			r.Changed = append(r.Changed, s.key)
			delete(merged.given, s.key)
			if given, ok := next.given[s.key]; ok {
				merged.given[s.key] = given
			}
		default:
			r.NeedRestart = append(r.NeedRestart, s.key)
		}
	}
	return r
}
