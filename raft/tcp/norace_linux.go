//go:build !race

package tcp

func raceSending([]byte) {}

func raceReceived(uintptr, []byte) {}
