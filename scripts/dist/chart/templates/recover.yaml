{{- with .Values.recoverPod }}
# Runs `nexus cluster recover` on a survivor's volume while the StatefulSet has no replicas. It has the survivor's name, from
# which the settings follow, but not its labels.
apiVersion: v1
kind: Pod
metadata:
  name: {{ . }}
  namespace: {{ $.Release.Namespace | quote }}
spec:
  restartPolicy: Never
  {{- include "nexus.pod" $ | nindent 2 }}
  {{- with $.Values.affinity }}
  affinity: {{ toJson . }}
  {{- end }}
  containers:
    - name: recover
      args: [cluster, recover, --data, /data/node]
      stdin: true
      {{- include "nexus.container" $ | nindent 6 }}
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: data-{{ . }}}
    {{- include "nexus.volumes" $ | trim | nindent 4 }}
{{- end }}
