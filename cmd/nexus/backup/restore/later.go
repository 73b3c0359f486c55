package restore

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/hivellm/nexus/fsm"
)

// laterState is a copy of an image that applies the entries after the image's moment, to learn what they have withdrawn. It exists only
// if there are such entries.
type laterState struct {
	image   *Image
	dir     string
	machine *fsm.LaterState
}

// apply applies the next entry. The image must not change any more.
func (l *laterState) apply(entry *fsm.Entry) error {
	if l.machine == nil {
		if err := l.begin(); err != nil {
			return err
		}
	}
	if err := l.machine.Replay(entry); err != nil {
		return fmt.Errorf("entry %d, which follows the restored state, must be applied to learn of later revocations; if the cluster skipped it, pass --skip-entry %[1]d: %w", entry.Index, err)
	}
	return nil
}

func (l *laterState) begin() (err error) {
	config := l.image.config
	if l.dir, err = os.MkdirTemp(filepath.Dir(config.Dir), "nexus-image-"); err != nil {
		return err
	}
	l.image.supervisor.Temporary(l.dir)
	config.Dir = l.dir
	copied, err := l.image.copyOf(l.image.Offline, config)
	if err == nil {
		l.machine = fsm.NewLaterState(copied)
	}
	return err
}

// withdrawals returns what the applied entries have withdrawn.
func (l *laterState) withdrawals() (fsm.Withdrawals, error) {
	if l.machine == nil {
		return fsm.Withdrawals{}, nil
	}
	return l.image.WithdrawnBy(l.machine)
}

// close deletes the copy.
func (l *laterState) close() (err error) {
	if l.machine != nil {
		err = l.machine.Close()
	}
	return errors.Join(err, os.RemoveAll(l.dir))
}
