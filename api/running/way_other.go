//go:build !linux

package running

import "runtime"

func yieldThread() { runtime.Gosched() }
