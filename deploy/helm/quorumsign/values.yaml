# `quorumsign cluster create --helm DIR` writes the first two parts for your cluster.
# docs/kubernetes.md goes through it step by step.

# quorumsign.yaml of every cosigner, as docs/settings.md has it.
config: {}

cosigners:
  # Names of the cosigners in this release, if the others are in other Kubernetes clusters. Empty: all.
  only: []
  # Names of cosigners whose pods run, but do not sign: for commands that need a stopped cosigner.
  paused: []
  # By name. Each may have:
  #   config: {}          what is different in its quorumsign.yaml; a list replaces the whole list
  #   zone: ""            topology.kubernetes.io/zone in which it runs
  #   nodeSelector: {}
  #   tolerations: []
  #   external: {}        a service for cosigners and nodes outside: type, annotations, loadBalancerIP
  #   backupVolume: {}    a volume for its backups, such as { persistentVolumeClaim: { claimName: alpha-backup } }. It sets
  #                       backup.directory, and needs keys.backup. Kubernetes starts no pod whose volume is missing
  #   passphraseVolume: {}  a volume with the file `passphrase`, in place of the Secret NAME-passphrase: { csi: … }
  #   secretStore: {}     what the pod needs to reach its secret store: serviceAccountName, initContainers, volumes, and
  #                       volumeMounts and env of the cosigner. The image has no shell and no client of a store. So an init
  #                       container copies a static program into an emptyDir, and config.keys.passphraseCommand names it.
  #                       No token is mounted by itself: give a projected volume with a serviceAccountToken
  members: {}

image:
  repository: localhost/quorumsign
  # Default: the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Marks, key shares and certificates. The volume is kept when the release is removed.
storage:
  # Above 32 chains, add 40 MB for each. The history takes what there is, and leaves 250 MB free.
  size: 1Gi
  # Default: the storage class of the cluster.
  className: null

# The requests are for a few chains, and docs/performance.md has them for many.
# One CPU and more make a change of passphrase or shares quicker.
resources:
  requests: { cpu: 100m, memory: 160Mi }
  # A command in the pod counts too, and each passphrase takes 256 MiB for a moment.
  limits: { memory: 768Mi }

# No two cosigners run in one zone. `kubernetes.io/hostname` is enough for a test.
spread: topology.kubernetes.io/zone

# After an upgrade, a job replaces the pods one after the other.
rollout:
  enabled: true
  # For each cosigner. Helm's own --timeout has to be long enough for all of them.
  wait: 5m

# Only cosigners, and the nodes and monitoring that are named here, reach the pods.
networkPolicy:
  enabled: true
  # `from` entries of a NetworkPolicy. Cosigners in other clusters:
  peers: []
  # Nodes that dial their signer (grpc):
  nodes: []
  # The clients that read /metrics and /status:
  monitoring: []

# For the Prometheus operator.
serviceMonitor:
  enabled: false
  # With a longer one, an alert may take more than a minute.
  interval: 15s
  labels: {}
prometheusRule:
  enabled: false
  labels: {}
# A ConfigMap, as the sidecar of Grafana's chart looks for it.
grafanaDashboard:
  enabled: false
  labels: { grafana_dashboard: "1" }

# cert-manager can make the certificates between the cosigners, instead of the cluster's own CA. An attacker who controls the issuer
# can then speak as any cosigner.
certManager:
  # Such as { name: quorumsign, kind: Issuer }. Its CA must serve this cluster alone.
  issuerRef: {}
