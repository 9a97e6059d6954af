{{- /*
Each cosigner is a stateful set of its own, because one set would give all the same zone, Secrets and settings. Kubernetes would
replace their pods at the same moment, and a disruption budget neither stops that nor knows cosigners in other clusters. So the
sets have OnDelete, and this Job evicts one pod after the other. A controller would be one more thing to trust.
*/}}
{{- /* A paused cosigner never gets ready, so the others would never be replaced. */}}
{{- if and .Values.rollout.enabled (not .Values.cosigners.paused) }}
{{- $name := printf "%s-rollout" .Release.Name }}
{{- $labels := include "quorumsign.labels" . | fromYaml }}
{{- $labels = merge (dict "app.kubernetes.io/component" "rollout") $labels }}
# What the job below may do in this namespace.
apiVersion: v1
kind: ServiceAccount
metadata: { name: {{ $name | quote }}, labels: {{ toJson $labels }} }
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $name | quote }}, labels: {{ toJson $labels }} }
rules:
  - { apiGroups: [apps], resources: [statefulsets], verbs: [list] }
  - { apiGroups: [""], resources: [pods], verbs: [list] }
  - { apiGroups: [""], resources: [pods/eviction], verbs: [create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $name | quote }}, labels: {{ toJson $labels }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name | quote }} }
subjects: [{ kind: ServiceAccount, name: {{ $name | quote }}, namespace: {{ .Release.Namespace | quote }} }]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name | quote }}
  labels: {{ toJson $labels }}
  annotations:
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation
    # Argo CD would wait for healthy pods first, and so never replace a broken one.
    argocd.argoproj.io/hook: Sync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation
spec:
  # With an image that cannot be pulled it would never end, and would hold the next sync up.
  {{- $start := toDate "2006-01-02" "2000-01-01" }}
  {{- $seconds := sub (mustDateModify .Values.rollout.wait $start | unixEpoch) (unixEpoch $start) }}
  activeDeadlineSeconds: {{ mul (max $seconds 1) (include "quorumsign.names" . | fromJsonArray | len | add1) }}
  # If it fails, its log says why, and the next upgrade goes on from there.
  backoffLimit: 0
  template:
    metadata:
      labels: {{ toJson $labels }}
    spec:
      serviceAccountName: {{ $name | quote }}
      automountServiceAccountToken: true
      enableServiceLinks: false
      restartPolicy: Never
      securityContext:
        {{- include "quorumsign.podSecurity" . | nindent 8 }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{ toJson . }}
      {{- end }}
      containers:
        - name: rollout
          image: {{ include "quorumsign.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [rollout, --wait, {{ .Values.rollout.wait | quote }}, --selector, "app.kubernetes.io/component=cosigner,app.kubernetes.io/instance={{ .Release.Name }}"]
          env: [{ name: NODE_EXTRA_CA_CERTS, value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt }]
          securityContext:
            {{- include "quorumsign.containerSecurity" . | nindent 12 }}
          resources: { requests: { cpu: 50m, memory: 96Mi }, limits: { memory: 256Mi } }
{{- end }}
