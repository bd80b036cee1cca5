{{/* The mistakes that values.schema.json cannot see. */}}
{{- define "barnabas.refusals" -}}
{{- $name := include "barnabas.name" . -}}
{{- $replicas := int .Values.replicas -}}
{{- $controllers := int .Values.controllers -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" $name) -}}
{{- fail (printf "The pods and services would be named %s, but such a name must begin with a letter, and have no dot and at most 52 characters. Choose another name for the release." $name) -}}
{{- end -}}
{{- if and $replicas (lt $replicas $controllers) -}}
{{- fail (printf "replicas is %d, but the first %d pods are the controllers. Raise replicas, or set controllers=1 for a new cluster." $replicas $controllers) -}}
{{- end -}}
{{- if and $replicas (lt $replicas (int .Values.replicationFactor)) -}}
{{- fail (printf "replicationFactor is %d, so no topic could be created with replicas=%d. Lower replicationFactor, or raise replicas." (int .Values.replicationFactor) $replicas) -}}
{{- end -}}
{{- if and .Values.users.secretName (not .Values.tls.secretName) -}}
{{- fail "users.secretName needs tls.secretName, because passwords would otherwise cross the network in the clear." -}}
{{- end -}}

{{- $fixed := list "node.id" "broker.id" "process.roles" "listeners" "advertised.listeners" "log.dir" "metadata.log.dir" "controller.quorum.bootstrap.servers" "ssl.keystore.location" "ssl.keystore.key" "ssl.keystore.certificate.chain" -}}
{{- range splitList "\n" (include "barnabas.fixedProperties" .) -}}
{{- $fixed = append $fixed (first (splitList "=" .)) -}}
{{- end -}}
{{- range $key, $value := .Values.config -}}
{{- if has $key $fixed -}}
{{- fail (printf "config must not have %s, because the chart decides it." $key) -}}
{{- end -}}
{{- if or (kindIs "map" $value) (kindIs "slice" $value) (kindIs "invalid" $value) -}}
{{- fail (printf "config.%s must be a text, a number, true or false. With --set, put a backslash before each dot of a key: --set 'config.log\\.retention\\.hours=72'." $key) -}}
{{- end -}}
{{- end -}}

{{/* The lookup finds nothing in `helm template`. */}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "metadata" "annotations" dict -}}
{{- range $key, $value := include "barnabas.permanent" . | fromYaml -}}
{{- if and (hasKey $installed $key) (ne (get $installed $key) $value) -}}
{{- fail (printf "This cluster was installed with %s=%s, which cannot change to %s." (base $key) (get $installed $key) $value) -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/* Values that the nodes must agree on. They are noted in the StatefulSet for the next upgrade. */}}
{{- define "barnabas.permanent" -}}
barnabas/controllers: {{ int .Values.controllers | quote }}
barnabas/clusterId: {{ include "barnabas.clusterId" . | quote }}
{{- end }}
