//go:build !linux

package hosts

import (
	"errors"
	"os"
	"syscall"
)

func private() *syscall.SysProcAttr { return nil }

func openDevice(string) (*os.File, error) { return nil, errors.ErrUnsupported }
