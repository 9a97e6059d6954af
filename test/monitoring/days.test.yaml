# As rules.test.yaml, for what takes a day. In steps of 5 s, promtool would need a minute for that.
rule_files: [../../deploy/helm/quorumsign/rules.yaml]
evaluation_interval: 2m
tests:
  - name: a standby of a day, with a restart, beside another validator whose node is not served
    interval: 2m
    input_series:
      - { series: 'quorumsign_paused{job="q", instance="alpha", chain="c", validator="A", cause="standby"}', values: '1x300 stale 1x440' }
      - { series: 'quorumsign_node_connected{job="q", instance="alpha", chain="c", node="tcp://old:1"}', values: '0x10' }
      - { series: 'quorumsign_node_connected{job="q", instance="other", chain="c", node="tcp://down:1"}', values: '0x10' }
    alert_rule_test:
      - eval_time: 10m
        alertname: QuorumsignNodeNotServed
        exp_alerts:
          - exp_labels: { severity: warning, priority: normal, chain: c, node: "tcp://down:1" }
            exp_annotations:
              summary: "No cosigner serves tcp://down:1 of c"
              runbook: docs/problems.md#nodenotserved
      - { eval_time: 10m, alertname: QuorumsignSecondSigner }
      - { eval_time: 23h, alertname: QuorumsignLongStandby }
      - eval_time: 24h10m
        alertname: QuorumsignLongStandby
        exp_alerts:
          - exp_labels: { severity: warning, priority: normal, chain: c, validator: A }
            exp_annotations:
              summary: "The cluster has stood by for c for a day, and signs nothing. Finish the move: quorumsign resume"
              runbook: docs/problems.md#longstandby
  - name: a pause only warns, and a share of another key is critical
    interval: 1m
    input_series:
      - { series: 'quorumsign_paused{job="q", instance="alpha", chain="c", validator="A", cause="operator"}', values: '1x5 0x5' }
      - { series: 'quorumsign_paused{job="q", instance="alpha", chain="d", validator="A", cause="wrong-key"}', values: '1x5 0x5' }
    alert_rule_test:
      - eval_time: 4m
        alertname: QuorumsignPaused
        exp_alerts:
          - exp_labels: { severity: warning, priority: normal, chain: c, validator: A }
            exp_annotations:
              summary: "An operator has paused c. The cluster signs nothing until quorumsign resume"
              runbook: docs/problems.md#paused
      - eval_time: 4m
        alertname: QuorumsignChainHeld
        exp_alerts:
          - exp_labels: { severity: critical, priority: normal, chain: d, validator: A, cause: wrong-key }
            exp_annotations:
              summary: "A cosigner does not sign d (wrong-key): quorumsign status says what to do"
              runbook: docs/problems.md#chainheld
      - { eval_time: 10m, alertname: QuorumsignPaused }
      - { eval_time: 10m, alertname: QuorumsignChainHeld }
