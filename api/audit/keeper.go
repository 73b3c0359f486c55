package audit

import (
	"errors"
	"time"
)

// keeper is the goroutine that syncs the log to the disk and removes the oldest files.
type keeper struct {
	log   *Log
	work  chan struct{} // a file is full
	stop  chan struct{}
	ended chan struct{}

	synced  int         // how much of current is on the disk
	current *mappedFile // the file that synced refers to
}

func (k *keeper) start(l *Log) {
	k.log = l
	k.work = make(chan struct{}, 1)
	k.stop = make(chan struct{})
	k.ended = make(chan struct{})
	go k.run()
}

// wake makes the goroutine run soon.
func (k *keeper) wake() {
	select {
	case k.work <- struct{}{}:
	default: // it was woken already
	}
}

// end stops the goroutine, then finishes the remaining files.
func (k *keeper) end() error {
	close(k.stop)
	<-k.ended
	k.log.mu.Lock()
	k.log.full = append(k.log.full, k.log.file)
	k.log.mu.Unlock()
	return k.finish()
}

func (k *keeper) run() {
	defer close(k.ended)
	for every := time.NewTimer(syncEvery); ; {
		select {
		case <-every.C:
		case <-k.work:
		case <-k.stop:
			every.Stop()
			return
		}
		if err := k.runOnce(); err != nil {
			k.log.noteFailure(err)
		}
		next := syncEvery
		if k.log.Check() != nil {
			next = retryEvery
		}
		every.Reset(next)
	}
}

// runOnce does whatever is due. If nothing fails, the log is healthy again.
func (k *keeper) runOnce() error {
	l := k.log
	if err := l.shareDisk(); err != nil {
		return err
	}
	l.mu.Lock()
	l.rotate()
	sheet := l.file
	used := l.file.used
	stuck := l.isFull()
	l.room.Broadcast()
	l.mu.Unlock()
	if err := k.finish(); err != nil {
		return err
	}
	if sheet != k.current || used != k.synced {
		if err := l.injectedFault(); err != nil {
			return err
		}
		if err := sheet.sync(); err != nil {
			return err
		}
		k.current = sheet
		k.synced = used
	}
	if !stuck {
		l.failing.Store(nil)
	}
	return nil
}

// finish finishes the full files and removes the oldest ones.
func (k *keeper) finish() error {
	for {
		oldest := k.log.oldestFull()
		if oldest == nil {
			return nil
		}
		if err := k.log.injectedFault(); err != nil {
			return err
		}
		if err := oldest.finish(); err != nil {
			return err
		}
		if err := errors.Join(k.log.prune(), k.log.config.Files.SyncDirectory(k.log.config.Dir)); err != nil {
			return err
		}
		k.log.finished()
	}
}
