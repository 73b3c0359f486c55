{{/* What the pods of the StatefulSet and that of a recovery have in common. */}}
{{- define "nexus.pod" -}}
serviceAccountName: {{ include "nexus.serviceAccountName" . | quote }}
automountServiceAccountToken: true
# The variables of a Service named nexus would share their prefix with the settings.
enableServiceLinks: false
# The preStop hook, up to 90 s for the drain of a pod that scaling takes away, and 10 s for running requests.
terminationGracePeriodSeconds: 120
securityContext:
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
{{- range $field := list "nodeSelector" "tolerations" "topologySpreadConstraints" "priorityClassName" }}
{{- with index $.Values $field }}
{{- dict $field . | toYaml | nindent 0 }}
{{- end }}
{{- end }}
{{- end }}

{{/* All volumes but that of the data. */}}
{{- define "nexus.volumes" -}}
- name: secrets
  secret: {secretName: {{ include "nexus.secretName" . | quote }}, defaultMode: 288} # 0440
# The node's key and certificate, which it issues at each start.
- name: run
  emptyDir: {medium: Memory, sizeLimit: 1Mi}
- name: tmp
  emptyDir: {}
{{- with .Values.tls.existingSecret }}
- name: tls
  secret: {secretName: {{ . | quote }}, defaultMode: 288}
{{- end }}
{{- with .Values.backup.encryptionSecret }}
- name: backup-secret
  secret: {secretName: {{ . | quote }}, defaultMode: 288, items: [{key: secret, path: secret}]}
{{- end }}
{{- with .Values.backup.existingClaim }}
- name: backups
  persistentVolumeClaim: {claimName: {{ . | quote }}}
{{- end }}
{{- with .Values.extraVolumes }}
{{- toYaml . | nindent 0 }}
{{- end }}
{{- end }}
