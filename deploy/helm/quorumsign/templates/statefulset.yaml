{{- range $name := include "quorumsign.names" . | fromJsonArray }}
{{- $own := index $.Values.cosigners.members $name | default dict }}
{{- $config := include "quorumsign.config" (dict "root" $ "name" $name) | fromYaml }}
{{- $store := $own.secretStore | default dict }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name | quote }}
  labels:
    {{- include "quorumsign.labels" $ | nindent 4 }}
    quorumsign/cosigner: {{ $name | quote }}
spec:
  serviceName: {{ $name | quote }}
  replicas: 1
  # Kubernetes would replace the pods of all cosigners at once. `quorumsign rollout` replaces one after the other.
  updateStrategy: { type: OnDelete }
  # A cosigner that loses its volume has to be replaced by another.
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  selector:
    matchLabels:
      {{- include "quorumsign.selector" $ | nindent 6 }}
      quorumsign/cosigner: {{ $name | quote }}
  template:
    metadata:
      labels:
        {{- include "quorumsign.selector" $ | nindent 8 }}
        quorumsign/cosigner: {{ $name | quote }}
      annotations:
        # The rest of the configuration is taken over without a restart.
        quorumsign/needs-restart: {{ omit $config "chains" "peers" "keys" "backup" "notify" | toJson | sha256sum }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # It hands its leadership over, and ends within two seconds.
      terminationGracePeriodSeconds: 15
      securityContext:
        {{- include "quorumsign.podSecurity" $ | nindent 8 }}
      {{- with $.Values.imagePullSecrets }}
      imagePullSecrets: {{ toJson . }}
      {{- end }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: {{ $.Values.spread | quote }}
              labelSelector:
                matchLabels:
                  {{- include "quorumsign.selector" $ | nindent 18 }}
      {{- $selector := $own.nodeSelector | default dict }}
      {{- if $own.zone }}{{ $selector = merge (dict "topology.kubernetes.io/zone" $own.zone) $selector }}{{ end }}
      {{- with $selector }}
      nodeSelector: {{ toJson . }}
      {{- end }}
      {{- with $own.tolerations }}
      tolerations: {{ toJson . }}
      {{- end }}
      {{- with $store.serviceAccountName }}
      serviceAccountName: {{ toJson . }}
      {{- end }}
      {{- with $store.initContainers }}
      initContainers: {{ toJson . }}
      {{- end }}
      containers:
        - name: cosigner
          image: {{ include "quorumsign.image" $ | quote }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          {{- if has $name $.Values.cosigners.paused }}
          args: [start, --from, /etc/quorumsign, --paused]
          {{- else if dig "keys" "passphraseCommand" false $config }}
          args: [start, --from, /etc/quorumsign]
          {{- else }}
          args: [start, --from, /etc/quorumsign, --passphrase-file, /run/quorumsign/passphrase]
          {{- end }}
          {{- with $store.env }}
          env: {{ toJson . }}
          {{- end }}
          securityContext:
            {{- include "quorumsign.containerSecurity" $ | nindent 12 }}
          ports:
            - { name: peer, containerPort: {{ include "quorumsign.peerPort" $ }} }
            - { name: http, containerPort: {{ include "quorumsign.httpPort" $ }} }
          # Only readiness waits for other cosigners, and nothing here depends on it.
          {{- if not (has $name $.Values.cosigners.paused) }}
          startupProbe: { httpGet: { path: /healthz, port: http }, periodSeconds: 1, failureThreshold: 120 }
          livenessProbe: { httpGet: { path: /healthz, port: http }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          {{- end }}
          readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 2, timeoutSeconds: 2 }
          resources: {{ toJson $.Values.resources }}
          volumeMounts:
            - { name: home, mountPath: /var/lib/quorumsign }
            - { name: files, mountPath: /etc/quorumsign, readOnly: true }
            - { name: passphrase, mountPath: /run/quorumsign, readOnly: true }
            - { name: notify, mountPath: /run/notify, readOnly: true }
            {{- if $own.backupVolume }}
            - { name: backup, mountPath: {{ include "quorumsign.backupDirectory" $ }} }
            {{- end }}
            {{- range $store.volumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        {{- range $store.volumes }}
        - {{ toJson . }}
        {{- end }}
        {{- with $own.backupVolume }}
        - {{ merge (dict "name" "backup") . | toJson }}
        {{- end }}
        # It names no file, so a new receiver or token replaces no pod.
        - name: notify
          secret: { secretName: {{ $.Release.Name }}-notify, optional: true, defaultMode: 0440 }
        - name: files
          projected:
            defaultMode: 0440
            sources:
              - configMap:
                  name: {{ $name }}-config
                  items: [{ key: quorumsign.yaml, path: quorumsign.yaml }]
              {{- $files := list "node-identity.key" }}
              {{- if $.Values.certManager.issuerRef }}
              - secret:
                  name: {{ $name }}-certificate
                  items:
                    - { key: ca.crt, path: tls/ca.pem }
                    - { key: tls.crt, path: tls/cert.pem }
                    - { key: tls.key, path: tls/key.pem }
              {{- else }}
              {{- $files = concat $files (list "ca.pem" "cert.pem" "key.pem") }}
              {{- end }}
              {{- $files = concat $files (include "quorumsign.namedFiles" (dict "config" $config "name" $name) | fromJsonArray) }}
              - secret:
                  name: {{ $name }}-tls
                  items:
                    {{- range $files | uniq | sortAlpha }}
                    - { key: {{ toJson . }}, path: {{ printf "tls/%s" . | toJson }} }
                    {{- end }}
              # For a first start, a further chain or a next key. It names no file, so these replace no pod.
              - secret:
                  name: {{ $name }}-shares
                  optional: true
        {{- with $own.passphraseVolume }}
        - {{ merge (dict "name" "passphrase") . | toJson }}
        {{- else }}
        - name: passphrase
          secret: { secretName: {{ $name }}-passphrase, optional: true, defaultMode: 0440 }
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: home
      spec:
        accessModes: [ReadWriteOncePod]
        {{- with $.Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources: { requests: { storage: {{ $.Values.storage.size | quote }} } }
{{- end }}
