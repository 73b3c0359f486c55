package provision

import (
	"cmp"
	"context"
	"crypto/cipher"
	"crypto/rand"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"strings"

	"github.com/hivellm/nexus/raft/peer"
)

// Token lets a machine fetch the files of one new node, once. It is a secret until then.
type Token struct {
	secret [secretBytes]byte
	// Peer is the address of the node that holds the invitation.
	Peer string
}

const tokenPrefix = "nxj_"

// NewToken returns a token without an address.
func NewToken() (t Token) {
	rand.Read(t.secret[:]) // never fails
	return t
}

// Reveal returns the token's text.
func (t Token) Reveal() string {
	body := append(t.secret[:], t.Peer...)
	return tokenPrefix + base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint32(body, crc32.ChecksumIEEE(body)))
}

// ParseToken reads a token's text.
func ParseToken(text string) (t Token, err error) {
	raw, err := base64.RawURLEncoding.DecodeString(strings.TrimPrefix(text, tokenPrefix))
	if err == nil && len(raw) > secretBytes+crc32.Size {
		t = Token{secret: [secretBytes]byte(raw), Peer: string(raw[secretBytes : len(raw)-crc32.Size])}
	}
	if t.Reveal() != text {
		return Token{}, errors.New(`this is not a whole token of "nexus cluster invite": copy it again`)
	}
	return t, nil
}

// ReadToken reads a token from a file.
func ReadToken(path string) (Token, error) {
	text, err := ReadKey(path)
	if err != nil {
		return Token{}, err
	}
	return ParseToken(text.Reveal())
}

// derive returns one of two keys, so that the node that sees the ticket cannot open the files.
func (t Token) derive(purpose string) []byte { return deriveKey(t.secret[:], purpose) }

// Ticket returns what claims the invitation.
func (t Token) Ticket() peer.Ticket { return peer.Ticket(t.derive("nexus join ticket")) }

func (t Token) cipher() cipher.AEAD { return cipherOf(t.derive("nexus join files")) }

// Invite returns the files of a new node, encrypted, from the authority in dir. They are written nowhere.
func (t Token) Invite(dir, clusterID string, node NodeSpec, join []string) (sealed []byte, err error) {
	return t.InviteWith(dir, clusterID, node, join, Shared{})
}

// InviteWith is Invite for a node that also gets the cluster's settings.
func (t Token) InviteWith(dir, clusterID string, node NodeSpec, join []string, shared Shared) (sealed []byte, err error) {
	authority, err := LoadAuthority(dir)
	if err != nil {
		return nil, err
	}
	if authority.ClusterID() != clusterID {
		return nil, fmt.Errorf("%s holds the authority of cluster %s, but this is cluster %s", dir, authority.ClusterID(), clusterID)
	}
	contents, err := filesOf(dir, authority, MadeNode{NodeSpec: node, ID: newUUID()}, false, join)
	if err != nil {
		return nil, err
	}
	if contents[sharedEntry], err = json.Marshal(shared); err != nil {
		return nil, err
	}
	plain, err := json.Marshal(contents)
	return t.cipher().Seal(nil, nil, plain, nil), err
}

// Join fetches the files of the new node into a folder. A configuration that is there stays, and the cluster's settings
// then go to FileShared.
func (t Token) Join(ctx context.Context, dir string) error { return t.join(ctx, dir, false) }

// JoinConfigured is Join for a node that has its configuration elsewhere: the cluster's settings always go to FileShared.
func (t Token) JoinConfigured(ctx context.Context, dir string) error { return t.join(ctx, dir, true) }

func (t Token) join(ctx context.Context, dir string, configured bool) error {
	if id, err := ReadNodeID(dir); err != nil || id != "" {
		return cmp.Or(err, fmt.Errorf("%s belongs to node %s: join with an empty directory", dir, id))
	}
	if err := cmp.Or(os.MkdirAll(dir, 0o700), writeAndMove(dir, nil)); err != nil { // before the token is spent
		return err
	}
	sealed, err := peer.Claim(ctx, t.Peer, t.Ticket())
	if errors.Is(err, peer.ErrNoInvitation) {
		return fmt.Errorf(`%w: make another one with "nexus cluster invite"`, err)
	}
	if err != nil {
		return err
	}
	var contents map[string][]byte
	if plain, err := t.cipher().Open(nil, nil, sealed, nil); err != nil || json.Unmarshal(plain, &contents) != nil {
		return fmt.Errorf("what %s sent was not made for this token", t.Peer)
	}
	return install(dir, contents, configured)
}

// install writes the contents of an invitation.
func install(dir string, contents map[string][]byte, configured bool) error {
	var shared Shared
	if encoded, carried := contents[sharedEntry]; carried { // not by the invitation of an earlier release
		if err := json.Unmarshal(encoded, &shared); err != nil {
			return fmt.Errorf("read the invitation's settings: %w", err)
		}
	}
	_, missing := os.Stat(filepath.Join(dir, FileConfig))
	target := FileConfig
	if configured || missing == nil {
		target = FileShared
	}
	settings, files, err := shared.addTo(contents[target])
	if err != nil {
		return err
	}
	contents[target] = settings
	if target == FileShared && len(settings) > 0 {
		files = append(files, file{FileShared, settings})
	}
	for _, name := range nodeFiles {
		if name != FileConfig || missing != nil {
			files = append(files, file{name, contents[name]})
		}
	}
	return writeAndMove(dir, files)
}
