package config

import (
	"strings"

	"github.com/hivellm/nexus/cmd/nexus/backup/autobackup"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
)

// backupTarget sets backup.target, a path or an s3:// URL.
func backupTarget(c *Config, text string) error {
	if err := storage.Check(text); err != nil {
		return err
	}
	if storage.IsURL(text) {
		c.Backup.Target = text
		return nil
	}
	return path(func(c *Config) *string { return &c.Backup.Target })(c, text)
}

func backupSchedule(c *Config, text string) error {
	c.Backup.Schedule = text
	if c.Backup.Off() {
		return nil
	}
	_, err := autobackup.ParseSchedule(text)
	return err
}

func backupRecipients(c *Config, text string) error {
	c.Backup.Recipients = strings.Join(strings.Fields(strings.ReplaceAll(text, ",", " ")), " ")
	return nil
}

func backupEndpoint(c *Config, text string) error {
	c.Backup.S3Endpoint = text
	return storage.CheckEndpoint(text)
}

func backupAddressing(c *Config, text string) error {
	c.Backup.S3Addressing = text
	return storage.Options{Addressing: text}.Check()
}

func backupEncryption(c *Config, text string) error {
	c.Backup.S3Encryption = text
	return storage.Options{Encryption: text}.Check()
}

// Off reports whether the operator has said that there shall be no scheduled backups.
func (b Backup) Off() bool { return b.Schedule == "off" }

// check refuses settings that would let an operator believe in backups, or in their place or encryption, by mistake.
func (b Backup) check(where string) error {
	switch {
	case b.Off() && b.Target != "":
		return &Error{where, `backup.schedule = "off" requires that there is no backup.target`}
	case b.Target == "" && (b.Schedule != "" && !b.Off() || b.SecretFile+b.Recipients != ""):
		return &Error{where, "backup.schedule, backup.secret_file and backup.recipients require backup.target"}
	case b.Target != "" && b.S3Endpoint != "" && !storage.IsURL(b.Target):
		return &Error{where, "backup.s3_endpoint requires a backup.target of the form s3://BUCKET/PREFIX"}
	case b.Target != "" && b.S3Addressing+b.S3Encryption != "" && !storage.IsURL(b.Target):
		return &Error{where, "backup.s3_addressing and backup.s3_encryption require a backup.target of the form s3://BUCKET/PREFIX"}
	}
	return nil
}
