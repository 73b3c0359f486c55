// Package keys creates, derives, rotates, revokes and lists API keys. Package admission authenticates them.
//
// The methods of Admin that take a principal check its permission. Changes run on the leader (package operation). A key's text is
// returned once, and never enters the log.
package keys
