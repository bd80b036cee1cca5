{{- include "barnabas.refusals" . -}}
{{- $name := include "barnabas.name" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  {{- include "barnabas.metadata" . | nindent 2 }}
  annotations:
    {{- include "barnabas.permanent" . | nindent 4 }}
spec:
  replicas: {{ int .Values.replicas }}
  serviceName: {{ $name }}-nodes
  # The first pod cannot get ready without a majority of the controllers. Updates still go pod by pod.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  minReadySeconds: {{ int .Values.minReadySeconds }}
  selector:
    matchLabels:
      {{- include "barnabas.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "barnabas.selector" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        barnabas/config: {{ print (include "barnabas.serverProperties" .) (.Files.Get "files/start.sh") | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      automountServiceAccountToken: false
      # A service named kafka would set KAFKA_PORT and more, which the image takes for config keys.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      {{- range $key := list "priorityClassName" "nodeSelector" "tolerations" "topologySpreadConstraints" "affinity" }}
      {{- with get $.Values $key }}
      {{ $key }}:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      {{- if not .Values.affinity }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "barnabas.selector" . | nindent 20 }}
      {{- end }}
      containers:
        - name: barnabas
          image: {{ printf "%s:%s" .Values.image.repository (include "barnabas.text" .Values.image.tag) | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [bash, /mnt/shared/config/start.sh]
          terminationMessagePolicy: FallbackToLogsOnError
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_DOMAIN
              value: {{ include "barnabas.podDomain" . }}
            - name: CONTROLLERS
              value: {{ int .Values.controllers | quote }}
            # These two are for `kubectl exec POD -- barnabas ...`.
            - name: BARNABAS_SERVER
              value: {{ include "barnabas.clientHost" . }}:9092
            - name: BARNABAS_COMMAND_CONFIG
              value: /mnt/shared/config/admin.properties
            {{- range .Values.env }}
            - name: {{ quote .name }}
              {{- if not (kindIs "invalid" .value) }}
              value: {{ include "barnabas.text" .value | quote }}
              {{- end }}
              {{- with .valueFrom }}
              valueFrom:
                {{- toYaml . | nindent 16 }}
              {{- end }}
            {{- end }}
          ports:
            - {name: client, containerPort: 9092}
            - {name: controller, containerPort: 9093}
            - {name: broker, containerPort: 9094}
            - {name: admin, containerPort: {{ ternary 9644 9645 (empty .Values.tls.secretName) }}}
          # /healthz passes while a node recovers its logs or waits for others, so this only waits for the JVM.
          startupProbe:
            exec:
              command: [/etc/kafka/docker/healthy, healthz]
            periodSeconds: 2
            timeoutSeconds: 6
            failureThreshold: 90
          livenessProbe:
            exec:
              command: [/etc/kafka/docker/healthy, healthz]
            periodSeconds: 10
            timeoutSeconds: 6
            failureThreshold: 6
          readinessProbe:
            exec:
              command: [/etc/kafka/docker/healthy, insyncz]
            periodSeconds: 3
            timeoutSeconds: 6
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          {{- with .Values.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
            - {name: config, mountPath: /mnt/shared/config, readOnly: true}
            - {name: generated, mountPath: /opt/kafka/config}
            - {name: tmp, mountPath: /tmp}
            {{- range $secret := list "tls" "users" }}
            {{- if (get $.Values $secret).secretName }}
            - {name: {{ $secret }}, mountPath: /mnt/{{ $secret }}, readOnly: true}
            {{- end }}
            {{- end }}
      volumes:
        - name: config
          configMap:
            name: {{ $name }}
        # In memory, because it has passwords.
        - name: generated
          emptyDir:
            medium: Memory
        - name: tmp
          emptyDir: {}
        {{- range $secret := list "tls" "users" }}
        {{- with (get $.Values $secret).secretName }}
        - name: {{ $secret }}
          secret:
            secretName: {{ quote . }}
            defaultMode: 288 # 0440
        {{- end }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className | default (.Values.global).storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
