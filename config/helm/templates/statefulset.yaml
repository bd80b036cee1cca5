{{- include "barnabas.refusals" . -}}
{{- $name := include "barnabas.name" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  {{- include "barnabas.metadata" . | nindent 2 }}
  annotations:
    {{- include "barnabas.permanent" . | nindent 4 }}
    barnabas/pods: {{ include "barnabas.podHash" . | quote }}
spec:
  replicas: {{ int .Values.replicas }}
  serviceName: {{ $name }}-nodes
  # The first pod cannot get ready without a majority of the controllers. An update then does not wait for all pods: see _upgrades.tpl.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  minReadySeconds: {{ int .Values.minReadySeconds }}
  selector:
    matchLabels:
      {{- include "barnabas.selector" . | nindent 6 }}
  template:
    {{- include "barnabas.podTemplate" . | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with include "barnabas.storageClass" . }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
