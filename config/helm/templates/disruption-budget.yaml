apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "barnabas.name" . }}
  {{- include "barnabas.metadata" . | nindent 2 }}
  annotations:
    {{- include "barnabas.permanent" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "barnabas.selector" . | nindent 6 }}
