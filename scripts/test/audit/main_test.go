package main

import (
	"regexp"
	"testing"
)

func TestCheck_FailsWithoutItsFigure(t *testing.T) {
	silent, speaks, fails := []string{"go", "env", "GOOS"}, []string{"go", "version"}, []string{"go", "nothing"}
	for _, c := range []struct {
		commands [][]string
		want     string
	}{
		{[][]string{speaks, fails}, "ok"},
		{[][]string{silent}, failed},
		{[][]string{silent, silent}, failed},
		{[][]string{silent, silent, speaks}, "ok"},
		{[][]string{fails, speaks}, failed},
	} {
		one := check{command: c.commands[0], longer: c.commands[1:], says: regexp.MustCompile(`go version`)}
		if got := one.run(t.Context()); got.result != c.want {
			t.Errorf("%v gives %+v, want %s", c.commands, got, c.want)
		}
	}
}
