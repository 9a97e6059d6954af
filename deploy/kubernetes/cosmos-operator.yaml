# A patch that gives each pod of a CosmosFullNode a relay: docs/kubernetes.md#a-relay.
# It follows the operator's description of its fields. It was not run with the operator.
spec:
  type: Sentry
  chain:
    config:
      # Without this, a Sentry waits for its signer on every interface.
      overrides: |
        priv_validator_laddr = "tcp://127.0.0.1:26669"
  podTemplate:
    containers:
      # The operator looks only at the first container to decide on an upgrade, and merges in this order.
      - name: node
      - name: relay
        image: localhost/quorumsign:VERSION
        args: [relay, --config, /relay/config/relay.yaml, --identity, /relay/identity]
        workingDir: /
        env:
          - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
        ports:
          - { name: relay, containerPort: 26670 }
          - { name: relay-http, containerPort: 7090 }
        startupProbe: { httpGet: { path: /healthz, port: 7090 }, periodSeconds: 1, failureThreshold: 120 }
        # The template has no shareProcessNamespace, so this takes the watchdog's place.
        livenessProbe:
          httpGet: { path: /healthz, port: 7090 }
          periodSeconds: 1
          failureThreshold: 3
          terminationGracePeriodSeconds: 1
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
          - { name: relay-config, mountPath: /relay/config, readOnly: true }
          - { name: relay-identities, mountPath: /relay/identity, subPathExpr: $(POD), readOnly: true }
    volumes:
      - { name: relay-config, configMap: { name: relay } }
      - { name: relay-identities, secret: { secretName: relay-identities } }
