apiVersion: v1
kind: Service
metadata:
  {{- include "nexus.metadata" . | nindent 2 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "nexus.selectorLabels" . | nindent 4 }}
  ports:
    - {name: http, port: {{ .Values.service.httpPort }}, targetPort: http, appProtocol: {{ include "nexus.scheme" . }}}
    - {name: bolt, port: {{ .Values.service.boltPort }}, targetPort: bolt, appProtocol: tcp}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "nexus.fullname" . }}-peers
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "nexus.labels" . | nindent 4 }}
    app.kubernetes.io/component: peers
spec:
  clusterIP: None
  # Nodes must find each other before they are ready, and while they are drained.
  publishNotReadyAddresses: true
  selector:
    {{- include "nexus.selectorLabels" . | nindent 4 }}
  ports:
    - {name: http, port: 15474, appProtocol: {{ include "nexus.scheme" . }}}
    - {name: peer, port: 15476, appProtocol: tcp}
    - {name: bolt, port: 15478, appProtocol: tcp}
{{- if index (include "nexus.settings" . | fromJson) "oauth.issuer" }}
---
# OAuth's metadata document, for an Ingress. It has no TLS, so it is not a port of the clients' Service, which may be public.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "nexus.fullname" . }}-oauth
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "nexus.labels" . | nindent 4 }}
    app.kubernetes.io/component: oauth
spec:
  selector:
    {{- include "nexus.selectorLabels" . | nindent 4 }}
  ports:
    - {name: metadata, port: 15480, targetPort: health, appProtocol: http}
{{- end }}
