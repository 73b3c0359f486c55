{{/*
A new operator key: nx_op_ID_SECRET, followed by the CRC-32 of that text in base 62 (tenancy/key.go). Templates have neither
CRC-32 nor bitwise operators, so the polynomial 0xEDB88320 is a list of its bits, which are flipped one at a time.
*/}}
{{- define "nexus.newKey" -}}
{{- $text := printf "nx_op_%s_%s" (randAlphaNum 16) (randAlphaNum 43) -}}
{{- $polynomial := list 0x20 0x100 0x200 0x8000 0x80000 0x100000 0x200000 0x800000 0x1000000 0x4000000 0x8000000 0x20000000 0x40000000 0x80000000 -}}
{{- $crc := 0xFFFFFFFF -}}
{{- range splitList "" $text -}}
  {{- $byte := printf "0x%x" . | int64 -}}
  {{- range until 8 -}}
    {{- $carry := mod (add $crc $byte) 2 -}}
    {{- $crc = div $crc 2 -}}
    {{- $byte = div $byte 2 -}}
    {{- if $carry -}}
      {{- range $bit := $polynomial -}}
        {{- $crc = ternary (sub $crc $bit) (add $crc $bit) (eq (mod (div $crc $bit) 2) 1) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- $crc = sub 0xFFFFFFFF $crc -}}
{{- $alphabet := splitList "" "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz" -}}
{{- $digits := "" -}}
{{- range until 6 -}}
  {{- $digits = print (index $alphabet (mod $crc 62)) $digits -}}
  {{- $crc = div $crc 62 -}}
{{- end -}}
{{- print $text $digits -}}
{{- end }}
