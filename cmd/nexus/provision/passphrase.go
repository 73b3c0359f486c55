package provision

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/hivellm/nexus/tenancy"
)

// ReadPassphrase reads the secret with which backups are encrypted. Unlike a key, it may be any bytes. How the file becomes the
// passphrase is part of the format of backups, and must never change (docs/specs/backup.md).
func ReadPassphrase(path string) (tenancy.Secret, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return tenancy.Secret{}, fmt.Errorf("read the secret file: %w", err)
	}
	text := strings.TrimSpace(string(passphraseOf(content)))
	if text == "" {
		return tenancy.Secret{}, fmt.Errorf("the secret file %s is empty", path)
	}
	return tenancy.NewSecret(text), nil
}

func passphraseOf(content []byte) []byte {
	switch {
	case len(content) < 2:
		return content
	case content[0] == 0xff && content[1] == 0xfe:
		return passphraseOfUTF16(content[2:], binary.LittleEndian)
	case content[0] == 0xfe && content[1] == 0xff:
		return passphraseOfUTF16(content[2:], binary.BigEndian)
	case content[0] != 0 && content[1] == 0:
		return passphraseOfUTF16(content, binary.LittleEndian)
	case content[0] == 0 && content[1] != 0:
		return passphraseOfUTF16(content, binary.BigEndian)
	}
	return bytes.TrimPrefix(content, []byte("\xef\xbb\xbf"))
}

// passphraseOfUTF16 differs from a library's decoder in what an unpaired surrogate or a last single byte becomes.
func passphraseOfUTF16(content []byte, order binary.ByteOrder) (text []byte) {
	const invalid = "\xed\xa0\x80"
	for len(content) >= 2 {
		c := rune(order.Uint16(content))
		content = content[2:]
		switch {
		case !utf16.IsSurrogate(c):
			text = utf8.AppendRune(text, c)
		case len(content) >= 2 && utf16.DecodeRune(c, rune(order.Uint16(content))) != utf8.RuneError:
			text = utf8.AppendRune(text, utf16.DecodeRune(c, rune(order.Uint16(content))))
			content = content[2:]
		default:
			text = append(text, invalid...)
		}
	}
	if len(content) > 0 {
		text = append(text, invalid...)
	}
	return text
}
