{{- /*
The Secret is a hook, and is rendered only if there is none. It is thus in no revision's manifest, and upgrades, rollbacks and
uninstalls leave it alone.
*/}}
{{- $name := include "nexus.fullname" . }}
{{- if not (or .Values.existingSecret (lookup "v1" "Secret" .Release.Namespace $name)) }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "nexus.metadata" . | nindent 2 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    # Argo CD has no lookup, and would replace the Secret at each sync.
    argocd.argoproj.io/hook: Skip
    # The volumes outlive the release, and need these secrets.
    helm.sh/resource-policy: keep
type: Opaque
data:
  {{- if lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name) }}
  {{- fail (printf "the volume data-%s-0 exists but the Secret %s does not, and new secrets would not fit its data: restore the Secret, or delete the volumes" $name $name) }}
  {{- end }}
  {{- $ca := genCAWithKey (printf "nexus cluster %s" $name) 3650 (genPrivateKey "ecdsa") }}
  ca.crt: {{ $ca.Cert | b64enc }}
  ca.key: {{ $ca.Key | b64enc }}
  cluster.secret: {{ randBytes 32 | sha256sum | b64enc }}
  gossip.key: {{ randBytes 32 | sha256sum | b64enc }}
  operator.key: {{ include "nexus.newKey" . | b64enc }}
  metrics.key: {{ include "nexus.newKey" . | b64enc }}
{{- end }}
