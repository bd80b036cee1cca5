{{/* The bucket. With --reuse-values, the values of an older chart lack remoteStore. */}}

{{/* Begins with a line break, or is empty, so that the pods of a cluster without a bucket stay as they are. */}}
{{- define "barnabas.storeProperties" -}}
{{- with .Values.remoteStore -}}
{{- if .url }}
{{- range $key, $value := pick . "url" "endpoint" "region" }}
{{- if $value }}
remote.store.{{ $key }}={{ trim $value }}
{{- end }}
{{- end }}
remote.store.credentials={{ ternary "environment" "web-identity" (empty .roleArn) }}
{{- end -}}
{{- end -}}
{{- end }}

{{- define "barnabas.storeVariables" -}}
{{- if .secretName }}
{{- range list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" }}
- name: {{ . }}
  valueFrom:
    secretKeyRef: {name: {{ quote $.secretName }}, key: {{ . }}}
{{- end }}
{{- else }}
- {name: AWS_ROLE_ARN, value: {{ quote .roleArn }}}
- {name: AWS_WEB_IDENTITY_TOKEN_FILE, value: /mnt/web-identity/token}
{{- end }}
{{- end }}

{{- define "barnabas.storeRefusals" -}}
{{- if not .url -}}
{{- if or .endpoint .region .secretName .roleArn -}}
{{- fail "remoteStore needs remoteStore.url, such as s3://BUCKET/PREFIX." -}}
{{- end -}}
{{- else if regexMatch "[@?#\\\\[:cntrl:]]" (print (trim .url) (.endpoint | default "" | trim) (.region | default "" | trim)) -}}
{{- fail "remoteStore.url, .endpoint and .region must not have a password, parameters, a backslash or a line break. Keys belong in the secret that remoteStore.secretName names." -}}
{{- else if not (regexMatch "^s3://[^/:]{3,}(/|$)" (trim .url)) -}}
{{- fail "remoteStore.url must be s3://BUCKET/PREFIX. For a shared directory, mount it with extraVolumes, and set remote.store.url in config." -}}
{{- else if not (or .endpoint .region) -}}
{{- fail "remoteStore needs a region if the bucket is at Amazon, or else an endpoint." -}}
{{- else if and .endpoint (not (regexMatch "^https?://[^/]" (trim (.endpoint | default "")))) -}}
{{- fail "remoteStore.endpoint must be a URL such as https://HOST or http://HOST:9000." -}}
{{- else if eq (empty .secretName) (empty .roleArn) -}}
{{- fail "remoteStore needs either secretName or roleArn. For other credentials, leave remoteStore empty, and set the keys remote.store.* in config." -}}
{{- end -}}
{{- end }}
