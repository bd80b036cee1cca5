{{/* A value as it was written. Helm would print a large number as 1e+06. */}}
{{- define "barnabas.text" -}}
{{ if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end }}
{{- end }}

{{/* A quantity of Kubernetes, such as 2Gi or 500m, as a plain number. Empty if it is no quantity. */}}
{{- define "barnabas.amount" -}}
{{- $units := dict "" 1 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 0x400 "Mi" 0x100000 "Gi" 0x40000000 "Ti" 0x10000000000 "Pi" 0x4000000000000 -}}
{{- $text := include "barnabas.text" . -}}
{{- $number := regexFind "^[0-9]*[.]?[0-9]+([eE][0-9]+)?" $text -}}
{{- $unit := get $units (trimPrefix $number $text) -}}
{{- if and $number $unit }}{{ mulf $number $unit }}{{ end -}}
{{- end }}

{{- define "barnabas.image" -}}
{{ .Values.image.repository }}:{{ include "barnabas.text" .Values.image.tag }}
{{- end }}

{{/* Empty for the default class. */}}
{{- define "barnabas.storageClass" -}}
{{ .Values.storage.className | default (.Values.global).storageClass | default "" }}
{{- end }}

{{- define "barnabas.adminPort" -}}
{{ ternary 9644 9645 (empty .Values.tls.secretName) }}
{{- end }}

{{- define "barnabas.registryScheme" -}}
{{ ternary "http" "https" (empty .Values.tls.secretName) }}
{{- end }}

{{/* The config key that a variable of this name sets. Empty if it sets none. */}}
{{- define "barnabas.keyOfVariable" -}}
{{ if hasPrefix "KAFKA_" . }}{{ trimPrefix "KAFKA_" . | trimPrefix "CFG_" | lower | replace "_" "." | replace "..." "-" | replace ".." "_" }}{{ end }}
{{- end }}
