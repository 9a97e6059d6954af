# Two sentries, each with a relay as its sidecar. It needs Kubernetes 1.29 or newer, and the ConfigMap and
# the Secret of docs/kubernetes.md#a-relay. Put in your images, and the node's command and storage.
apiVersion: v1
kind: Service
metadata:
  name: sentry
spec:
  clusterIP: None
  # A node does not start without its signer, so the cosigners must find a pod that is not ready.
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: sentry }
  ports: [{ name: relay, port: 26670 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: sentry
spec:
  serviceName: sentry
  replicas: 2
  podManagementPolicy: Parallel
  # Kubernetes cannot see whether the other sentry has caught up, so you delete the pods one at a time.
  updateStrategy: { type: OnDelete }
  selector:
    matchLabels: { app.kubernetes.io/name: sentry }
  template:
    metadata:
      labels: { app.kubernetes.io/name: sentry }
    spec:
      # The watchdog cannot kill a container's first process. With its own user, the relay's files stay closed to the node.
      shareProcessNamespace: true
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 1025
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app.kubernetes.io/name: sentry }
      initContainers:
        - name: relay
          image: localhost/quorumsign:VERSION
          # As a sidecar, it starts before the node and stops after it.
          restartPolicy: Always
          args: [relay, --config, /relay/config/relay.yaml, --identity, /relay/identity]
          workingDir: /
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
          ports:
            - { name: relay, containerPort: 26670 }
            - { name: relay-http, containerPort: 7090 }
          startupProbe: { httpGet: { path: /healthz, port: 7090 }, periodSeconds: 1, failureThreshold: 120 }
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { memory: 384Mi }
          securityContext:
            runAsUser: 10001
            runAsGroup: 10001
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            # A whole directory, because Kubernetes does not update a subPath.
            - { name: relay-config, mountPath: /relay/config, readOnly: true }
            - { name: relay-identities, mountPath: /relay/identity, subPathExpr: $(POD), readOnly: true }
      containers:
        - name: node
          image: localhost/node:1
          args: [start, --home, /node, --priv_validator_laddr, "tcp://127.0.0.1:26669"]
          securityContext:
            runAsUser: 1025
            runAsGroup: 1025
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: node, mountPath: /node }
      volumes:
        - { name: relay-config, configMap: { name: relay } }
        - { name: relay-identities, secret: { secretName: relay-identities } }
  volumeClaimTemplates:
    - metadata: { name: node }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 100Gi } }
