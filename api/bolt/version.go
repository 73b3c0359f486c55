package bolt

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/hivellm/nexus/api/codec/answer"
)

// version is a version of the protocol.
type version struct{ major, minor byte }

func (v version) atLeast(major, minor byte) bool {
	return v.major > major || v.major == major && v.minor >= minor
}

// versions are those that a client may choose, as ranges: the newest one and how many minor versions before it.
type versions []struct {
	version
	before byte
}

// spoken lists all versions. There is no 5.5.
var spoken = versions{{version{6, 0}, 0}, {version{5, 8}, 2}, {version{5, 4}, 4}, {version{4, 4}, 4}}

func (list versions) has(v version) bool {
	for _, s := range list {
		if v.major == s.major && v.minor <= s.minor && v.minor >= s.minor-s.before {
			return true
		}
	}
	return false
}

// magic begins every connection.
var magic = []byte{0x60, 0x60, 0xB0, 0x17}

// manifestOffer is sent by clients that want the list of versions and choose themselves.
var manifestOffer = [4]byte{0, 0, 0x01, 0xFF}

// errNoVersion says that no offered version is known.
var errNoVersion = errors.New("the client offers no version of Bolt that this server speaks")

// handshake agrees on a version.
func (list versions) handshake(in io.Reader, out io.Writer) (version, error) {
	var opening [20]byte
	if _, err := io.ReadFull(in, opening[:]); err != nil {
		return version{}, fmt.Errorf("read the handshake: %w", err)
	}
	if !bytes.Equal(opening[:4], magic) {
		return version{}, errors.New("the connection does not begin with Bolt's magic number")
	}
	for offers := opening[4:]; len(offers) > 0; offers = offers[4:] {
		if [4]byte(offers[:4]) == manifestOffer {
			return list.sendManifest(in, out)
		}
		before := offers[1]
		minor := offers[2]
		major := offers[3]
		for step := 0; step <= int(min(before, minor)); step++ {
			v := version{major, minor - byte(step)}
			if list.has(v) {
				_, err := out.Write([]byte{0, 0, v.minor, v.major})
				return v, err
			}
		}
	}
	_, _ = out.Write(make([]byte, 4)) // the connection ends either way
	return version{}, errNoVersion
}

// sendManifest lists the versions and reads the client's choice. There are no capabilities to offer.
func (list versions) sendManifest(in io.Reader, out io.Writer) (version, error) {
	offer := binary.AppendUvarint(manifestOffer[:], uint64(len(list)))
	for _, s := range list {
		offer = append(offer, 0, s.before, s.minor, s.major)
	}
	if _, err := out.Write(append(offer, 0)); err != nil {
		return version{}, err
	}
	var choice [5]byte
	if _, err := io.ReadFull(in, choice[:]); err != nil {
		return version{}, fmt.Errorf("read the choice of a version: %w", err)
	}
	v := version{choice[3], choice[2]}
	if choice[4] != 0 || !list.has(v) {
		return version{}, errNoVersion
	}
	return v, nil
}

// format returns the form of rows. utc says that the client asked for the patch of that name.
func (v version) format(utc bool) answer.Format {
	switch {
	case v.major >= 6:
		return answer.Bolt6
	case v.major == 5:
		return answer.Bolt5
	case utc:
		return answer.Bolt4
	}
	return answer.Bolt4Zone
}
