# The list is not in the pod template, so that scaling restarts no pod.
{{- $peers := list }}
{{- range until (int .Values.replicas) }}
{{- $peers = append $peers (printf "%s-%d.%s:15476" (include "nexus.fullname" $) . (include "nexus.podDomain" $)) }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "nexus.metadata" . | nindent 2 }}
data:
  peers: {{ join "," $peers | quote }}
