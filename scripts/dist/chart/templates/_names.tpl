{{/* A StatefulSet's name has at most 52 characters, because a label of its pods appends a hash to it. */}}
{{- define "nexus.fullname" -}}
{{- $name := ternary .Release.Name (printf "%s-nexus" .Release.Name) (contains "nexus" .Release.Name) -}}
{{- .Values.fullnameOverride | default $name | trunc 52 | trimSuffix "-" -}}
{{- end }}

{{/* The domain of the pods' names. */}}
{{- define "nexus.podDomain" -}}
{{ include "nexus.fullname" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "nexus.serviceHost" -}}
{{ include "nexus.fullname" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "nexus.scheme" -}}
{{ ternary "https" "http" .Values.tls.enabled }}
{{- end }}

{{- define "nexus.secretName" -}}
{{ .Values.existingSecret | default (include "nexus.fullname" .) }}
{{- end }}

{{/* The Secret whose ca.crt clients trust. */}}
{{- define "nexus.clientCASecret" -}}
{{ .Values.tls.existingSecret | default (include "nexus.secretName" .) }}
{{- end }}

{{- define "nexus.serviceAccountName" -}}
{{ .Values.serviceAccount.name | default (include "nexus.fullname" .) }}
{{- end }}

{{- define "nexus.selectorLabels" -}}
app.kubernetes.io/name: nexus
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "nexus.labels" -}}
{{ include "nexus.selectorLabels" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{/* The metadata of an object that has the release's full name. */}}
{{- define "nexus.metadata" -}}
name: {{ include "nexus.fullname" . }}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "nexus.labels" . | nindent 2 }}
{{- end }}
