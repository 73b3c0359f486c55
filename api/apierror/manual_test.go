package apierror_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/hivellm/nexus/api/apierror"
)

func TestManual_ExplainsEveryCode(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/errors.md")
	if err != nil {
		t.Fatal(err)
	}
	found := regexp.MustCompile("(?m)^\\| `([A-Z_]+)` \\| [0-9]+ \\| (?:yes|no) \\| [0-9]+ \\|").FindAllStringSubmatch(string(page), -1)
	codes := slices.Sorted(slices.Values(apierror.Codes()))
	explained := map[apierror.Code]string{}
	for _, row := range found {
		code := apierror.Code(row[1])
		if !slices.Contains(codes, code) {
			t.Errorf("docs/reference/errors.md explains a code that api/apierror/code.go does not have. Delete the row, or correct its code:\n%s", row[0])
		}
		if explained[code] != "" {
			t.Errorf("docs/reference/errors.md explains %s twice. Delete one row", code)
		}
		explained[code] = row[0]
	}
	for _, code := range codes {
		retry := "no"
		if code.Traits().Retryable {
			retry = "yes"
		}
		row := fmt.Sprintf("| `%s` | %d | %s | %d |", code, code.Traits().Status, retry, code.Traits().Exit)
		switch explained[code] {
		case row:
		case "":
			t.Errorf("docs/reference/errors.md lacks a code. Add it to the table, with its meaning and what to do:\n%s … |", row)
		default:
			t.Errorf("docs/reference/errors.md has another status, retry or exit code for %s than api/apierror/code.go. Correct the row:\n%s", code, row)
		}
	}
}
