{{- $account := .Values.serviceAccount | default dict }}
{{- if $account.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "millrace.serviceAccount" . | quote }}
  labels:
    {{- include "millrace.labels" . | nindent 4 }}
  {{- with $account.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- else if $account.annotations }}
{{- fail "serviceAccount.annotations needs serviceAccount.create=true. Annotate an existing account yourself" }}
{{- end }}
