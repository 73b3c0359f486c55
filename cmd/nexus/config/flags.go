package config

import "github.com/spf13/pflag"

// Flags defines a flag for each setting, named by its key.
func Flags(flags *pflag.FlagSet) {
	for _, s := range settings {
		flags.Var(&flagValue{kind: s.kind}, s.key, s.help)
	}
	for _, key := range RemovedSettings { // so that Load can name the upgrade step
		flags.VarPF(&flagValue{}, key, "", "").Hidden = true
	}
}

// flagTypes are the types that the help shows. A boolean takes a value, like its environment variable, whereas the help
// of a flag of type "bool" would show none.
var flagTypes = [...]string{
	kindText: "string", kindBool: "true|false", kindList: "strings", kindNumber: "number", kindDuration: "duration", kindSize: "size",
}

// flagValue holds the unparsed value of a setting's flag. Load parses it, like the values from all other sources.
type flagValue struct {
	kind kind
	text string
}

// Set implements pflag.Value.
func (v *flagValue) Set(text string) error {
	v.text = text
	return nil
}

// String implements pflag.Value.
func (v *flagValue) String() string { return v.text }

// Type implements pflag.Value.
func (v *flagValue) Type() string { return flagTypes[v.kind] }
