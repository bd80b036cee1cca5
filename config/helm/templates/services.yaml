# Gives each pod its host name.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "barnabas.name" . }}-nodes
  {{- include "barnabas.metadata" . | nindent 2 }}
spec:
  clusterIP: None
  # A pod gets ready only after it has talked to the others.
  publishNotReadyAddresses: true
  selector:
    {{- include "barnabas.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 9092, targetPort: client}
    - {name: controller, port: 9093, targetPort: controller}
    - {name: broker, port: 9094, targetPort: broker}
    - {name: admin, port: {{ include "barnabas.adminPort" . }}, targetPort: admin}
---
# For bootstrap.servers of the clients.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "barnabas.name" . }}
  {{- include "barnabas.metadata" . | nindent 2 }}
spec:
  selector:
    {{- include "barnabas.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 9092, targetPort: client}
    {{- if (.Values.schemaRegistry).enabled }}
    - {name: schema-registry, port: 8081, targetPort: schema-registry}
    {{- end }}
