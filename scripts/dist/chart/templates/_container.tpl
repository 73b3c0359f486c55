{{/* The settings as a JSON object of strings, by dotted key. `--set settings.log.level=debug` makes a nested map. */}}
{{- define "nexus.settings" -}}
{{- $flat := dict -}}
{{- range $key, $value := .Values.settings -}}
  {{- if not (kindIs "map" $value) }}{{ $_ := set $flat $key $value }}{{ end -}}
{{- end -}}
{{- range $table, $values := .Values.settings -}}
  {{- if kindIs "map" $values -}}
    {{- range $key, $value := $values }}{{ $_ := set $flat (printf "%s.%s" $table $key) $value }}{{ end -}}
  {{- end -}}
{{- end -}}
{{- $texts := dict -}}
{{- range $key, $value := $flat -}}
  {{- if kindIs "slice" $value }}{{ $_ := set $texts $key (join "," $value) -}}
  {{- else if kindIs "string" $value }}{{ $_ := set $texts $key $value -}}
  {{- else if not (kindIs "invalid" $value) }}{{ $_ := set $texts $key (toJson $value) }}{{ end -}}
{{- end -}}
{{- toJson $texts -}}
{{- end }}

{{/* What the node's container and that of a restore have in common. */}}
{{- define "nexus.container" -}}
{{- $name := include "nexus.fullname" . -}}
{{- $host := printf "$(POD_NAME).%s" (include "nexus.podDomain" .) -}}
{{- $names := list "localhost" "127.0.0.1" -}}
{{- range list $name (print $name "-peers") (printf "$(POD_NAME).%s-peers" $name) -}}
  {{- $qualified := printf "%s.%s" . $.Release.Namespace -}}
  {{- $names = concat $names (list . $qualified (print $qualified ".svc") (print $qualified ".svc." $.Values.clusterDomain)) -}}
{{- end -}}
{{- $env := dict
  "NEXUS_DATA_DIR" "/data/node"
  "NEXUS_NODE_NAME" "$(POD_NAME)"
  "NEXUS_HTTP_LISTEN" ":15474"
  "NEXUS_BOLT_LISTEN" ":15478"
  "NEXUS_HEALTH_LISTEN" ":15480"
  "NEXUS_PEER_LISTEN" ":15476"
  "NEXUS_PEER_ADVERTISE" (print $host ":15476")
  "NEXUS_PEER_CERT_FILE" "/run/nexus/node.crt"
  "NEXUS_PEER_KEY_FILE" "/run/nexus/node.key"
  "NEXUS_PEER_CA_FILE" "/run/nexus/ca.crt"
  "NEXUS_GOSSIP_LISTEN" "[$(POD_IP)]:15477"
  "NEXUS_CLUSTER_BOOTSTRAP" "true"
  "NEXUS_CLUSTER_SECRETS_DIR" "/etc/nexus/secrets"
  "NEXUS_CLUSTER_STATEFULSET" $name
  "NEXUS_CLUSTER_CERTIFICATE_NAMES" (concat (initial $names) .Values.tls.extraNames | join ",")
  "NEXUS_ADDR" (printf "%s://%s:15474" (include "nexus.scheme" .) $host)
  "NEXUS_KEY_FILE" "/etc/nexus/secrets/operator.key"
-}}
{{- if .Values.tls.existingSecret -}}
  {{- $env = merge $env (dict "NEXUS_HTTP_TLS_CERT_FILE" "/etc/nexus/tls/tls.crt" "NEXUS_HTTP_TLS_KEY_FILE" "/etc/nexus/tls/tls.key" "NEXUS_CA_FILE" "/etc/nexus/tls/ca.crt") -}}
{{- else if .Values.tls.enabled -}}
  {{- $env = merge $env (dict "NEXUS_HTTP_TLS_CERT_FILE" "/run/nexus/node.crt" "NEXUS_HTTP_TLS_KEY_FILE" "/run/nexus/node.key" "NEXUS_CA_FILE" "/etc/nexus/secrets/ca.crt") -}}
{{- else -}}
  {{- $_ := set $env "NEXUS_HTTP_INSECURE" "true" -}}
{{- end -}}
{{- with .Values.backup -}}
  {{- $env = merge $env (dict
    "NEXUS_BACKUP_TARGET" .target
    "NEXUS_BACKUP_SCHEDULE" .schedule
    "NEXUS_BACKUP_RETENTION" .retention
    "NEXUS_BACKUP_ARCHIVE" (and .target (toString .archive))
    "NEXUS_BACKUP_RECIPIENTS" (join "," .recipients)
    "NEXUS_BACKUP_SECRET_FILE" (and .target .encryptionSecret "/etc/nexus/backup/secret")
    "NEXUS_BACKUP_S3_ENDPOINT" (and (hasPrefix "s3://" .target) .s3.endpoint)
    "NEXUS_BACKUP_S3_REGION" (and (hasPrefix "s3://" .target) .s3.region)) -}}
  {{- /* For commands in the pod, such as that of a restore, which read no settings. */ -}}
  {{- $env = merge $env (dict "AWS_ENDPOINT_URL_S3" .s3.endpoint "AWS_REGION" .s3.region) -}}
{{- end -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
env:
  - name: POD_NAME
    valueFrom: {fieldRef: {fieldPath: metadata.name}}
  - name: POD_IP
    valueFrom: {fieldRef: {fieldPath: status.podIP}}
  - name: NEXUS_CLUSTER_PEERS
    valueFrom: {configMapKeyRef: {name: {{ $name }}, key: peers}}
  {{- range $key, $value := $env }}
  {{- if $value }}
  - name: {{ $key }}
    value: {{ $value | quote }}
  {{- end }}
  {{- end }}
  {{- with .Values.extraEnv }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- with .Values.backup.s3.credentialsSecret }}
envFrom:
  - secretRef: {name: {{ . | quote }}}
{{- end }}
resources:
  {{- toYaml .Values.resources | nindent 2 }}
securityContext:
  {{- toYaml .Values.securityContext | nindent 2 }}
terminationMessagePolicy: FallbackToLogsOnError
volumeMounts:
  - {name: data, mountPath: /data}
  - {name: secrets, mountPath: /etc/nexus/secrets, readOnly: true}
  - {name: run, mountPath: /run/nexus}
  - {name: tmp, mountPath: /tmp}
  {{- if .Values.tls.existingSecret }}
  - {name: tls, mountPath: /etc/nexus/tls, readOnly: true}
  {{- end }}
  {{- if .Values.backup.encryptionSecret }}
  - {name: backup-secret, mountPath: /etc/nexus/backup, readOnly: true}
  {{- end }}
  {{- if .Values.backup.existingClaim }}
  - {name: backups, mountPath: /backups}
  {{- end }}
  {{- with .Values.extraVolumeMounts }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}
