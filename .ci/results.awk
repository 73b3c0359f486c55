# Shortens the output of "go test -v" to a line for each package, the output of the tests that failed or did not end, and
# "skipped: PACKAGE TEST" for each skipped test.

function flush(   i) {
  for (i = 0; i < lines; i++) if (!(owner[i] in harmless)) print line[i]
}

BEGIN { lines = skips = 0 }
/^=== (RUN|PAUSE|CONT|NAME) / { test = $3; next }
/^ *--- SKIP: / { skipped[skips++] = $3 }
/^ *--- (PASS|SKIP): / { harmless[$3] = 1; test = ""; next }
/^ *--- FAIL: |^panic: |^fatal error: |^WARNING: DATA RACE/ { test = "" }
/^\? +\t/ { next }

/^(ok  |FAIL)\t/ {
  if ($1 == "FAIL") flush()
  print
  sub(/^github.com\/hivellm\/nexus\//, "", $2)
  for (i = 0; i < skips; i++) print "skipped: " $2 " " skipped[i]
  fflush()
  lines = skips = 0
  test = ""
  split("", harmless)
  next
}

{ owner[lines] = test; line[lines++] = $0 }
END { flush() }
