{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "nexus.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- merge (dict) .Values.serviceMonitor.labels (include "nexus.labels" . | fromYaml) | toYaml | nindent 4 }}
spec:
  # The headless Service also lists the pods that are not ready.
  selector:
    matchLabels:
      {{- include "nexus.selectorLabels" . | nindent 6 }}
      app.kubernetes.io/component: peers
  endpoints:
    {{- $targets := dict "nexus" "/metrics" }}
    {{- if .Values.serviceMonitor.tenants }}{{ $_ := set $targets "tenants" "/metrics/tenants" }}{{ end }}
    {{- range $job, $path := $targets }}
    - port: http
      path: {{ $path }}
      interval: {{ $.Values.serviceMonitor.interval }}
      scheme: {{ include "nexus.scheme" $ }}
      authorization:
        credentials: {name: {{ include "nexus.secretName" $ | quote }}, key: metrics.key}
      {{- if $.Values.tls.enabled }}
      tlsConfig:
        serverName: {{ include "nexus.serviceHost" $ }}
        ca:
          secret: {name: {{ include "nexus.clientCASecret" $ | quote }}, key: ca.crt}
      {{- end }}
      # The alerts of docs/observability expect one job for each cluster, whose name begins with nexus.
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ $job }}/{{ $.Release.Namespace }}/{{ include "nexus.fullname" $ }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
    {{- end }}
{{- end }}
