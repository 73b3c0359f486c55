{{/* Refuses what values.schema.json cannot express with a helpful message. */}}
{{- define "nexus.checks" -}}
{{- $name := include "nexus.fullname" . -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]*$" $name) -}}
  {{- fail (printf "%q cannot name a Service: set fullnameOverride" $name) -}}
{{- end -}}
{{- /* Gossip carries addresses of up to 100 bytes. */ -}}
{{- if gt (len (printf "%s-99.%s" $name (include "nexus.podDomain" .))) 94 -}}
  {{- fail "the pods' DNS names would have over 94 characters: set a shorter fullnameOverride" -}}
{{- end -}}
{{- if eq (int .Values.service.httpPort) (int .Values.service.boltPort) -}}
  {{- fail "service.httpPort and service.boltPort must differ" -}}
{{- end -}}
{{- if and (not .Values.tls.enabled) (or .Values.tls.existingSecret .Values.tls.extraNames) -}}
  {{- fail "tls.existingSecret and tls.extraNames require tls.enabled" -}}
{{- end -}}
{{- if and .Values.tls.existingSecret .Values.tls.extraNames -}}
  {{- fail "tls.extraNames has no effect with tls.existingSecret: put the names into that certificate" -}}
{{- end -}}
{{- if and (not .Values.serviceAccount.create) (or (not .Values.serviceAccount.name) .Values.serviceAccount.annotations) -}}
  {{- fail "serviceAccount.create=false requires serviceAccount.name, and cannot apply serviceAccount.annotations" -}}
{{- end -}}
{{- with .Values.backup -}}
  {{- if and (not .target) (or .schedule .retention .recipients) -}}
    {{- fail "backup.schedule, backup.retention and backup.recipients require backup.target" -}}
  {{- end -}}
  {{- if and (hasPrefix "/" .target) (not .existingClaim) -}}
    {{- fail "a backup.target that is a path requires backup.existingClaim, a volume that all pods can write" -}}
  {{- end -}}
  {{- range list .target $.Values.restore.source -}}
    {{- if and $.Values.backup.existingClaim (hasPrefix "/" .) (not (hasPrefix "/backups/" (print (clean .) "/"))) -}}
      {{- fail (printf "%s is not on backup.existingClaim, which is mounted at /backups" .) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- if and .Values.restore.args (not .Values.restore.source) -}}
  {{- fail "restore.args requires restore.source" -}}
{{- end -}}
{{- range $key, $_ := include "nexus.settings" . | fromJson -}}
  {{- if regexMatch "^(mode|data_dir|node\\..*|peer\\..*|gossip\\..*|cluster\\..*|(http|bolt|health)\\.listen|http\\.(tls_.*|insecure))$" $key -}}
    {{- fail (printf "settings: the chart sets %s itself" $key) -}}
  {{- end -}}
{{- end -}}
{{- end }}
