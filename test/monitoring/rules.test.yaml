# For `promtool test rules`. Every value stands for 15 seconds. `stale` is what Prometheus writes when a scrape fails, or
# when a target is gone.
rule_files: [../../deploy/helm/quorumsign/rules.yaml]
evaluation_interval: 5s
tests:
  - name: an alert has the priority of its chain and validator, and the highest if the cosigners differ
    interval: 15s
    input_series:
      - { series: 'quorumsign_finding{instance="a", code="jailed", chain="t\"1", validator="A"}', values: '1x8' }
      - { series: 'quorumsign_finding{instance="x", code="jailed", chain="t\"1", validator="B"}', values: '1x8' }
      - { series: 'quorumsign_finding{instance="a", code="jailed", chain="old", validator="A"}', values: '1x8' }
      - { series: 'quorumsign_node_connected{instance="a", chain="main", node="n"}', values: '0x8' }
      - { series: 'quorumsign_chain_priority{instance="a", chain="t\"1", validator="A"}', values: '-1x8' }
      - { series: 'quorumsign_chain_priority{instance="x", chain="t\"1", validator="B"}', values: '-1x8' }
      - { series: 'quorumsign_chain_priority{instance="y", chain="t\"1", validator="B"}', values: '0x8' }
      - { series: 'quorumsign_chain_priority{instance="a", chain="main", validator="A"}', values: '1x8' }
    promql_expr_test:
      - expr: count by (chain, validator, priority) (ALERTS{chain!=""})
        eval_time: 1m
        exp_samples:
          - { labels: '{chain="t\"1", validator="A", priority="low"}', value: 1 }
          - { labels: '{chain="t\"1", validator="B", priority="normal"}', value: 1 }
          - { labels: '{chain="old", validator="A", priority="normal"}', value: 1 }
          - { labels: '{chain="main", priority="high"}', value: 1 }

  - name: one of three cosigners is killed
    interval: 15s
    input_series:
      - { series: 'quorumsign_ready{job="q", instance="alpha"}', values: '1x40' }
      - { series: 'quorumsign_ready{job="q", instance="gamma"}', values: '1x8 stale' }
      - { series: 'quorumsign_silence{job="q", instance="alpha", chain="c", validator="A", cause="refused"}', values: '0x40' }
      - { series: 'quorumsign_silence{job="q", instance="gamma", chain="c", validator="A", cause="refused"}', values: '0x8 stale' }
      - { series: 'quorumsign_peer_connected{job="q", instance="alpha", peer="gamma"}', values: '1x8 0x32' }
      - { series: 'up{job="q", instance="gamma"}', values: '1x8 0x32' }
      - { series: 'up{job="q", instance="no-cosigner"}', values: '0x40' }
    alert_rule_test:
      - { eval_time: 3m, alertname: QuorumsignCosignerGone }
      - eval_time: 8m
        alertname: QuorumsignCosignerGone
        exp_alerts:
          - exp_labels: { severity: warning, job: q, peer: gamma }
            exp_annotations:
              summary: Others have no connection with gamma
              runbook: docs/problems.md#cosignergone
      - eval_time: 8m
        alertname: QuorumsignCosignerDown
        exp_alerts:
          - exp_labels: { severity: warning, job: q, instance: gamma }
            exp_annotations:
              summary: The cosigner at gamma does not answer Prometheus
              runbook: docs/problems.md#cosignerdown
      - { eval_time: 8m, alertname: QuorumsignCannotSign }
      - { eval_time: 8m, alertname: QuorumsignAllCosignersDown }

  - name: a relay.yaml that no longer loads raises an alert
    interval: 15s
    input_series:
      - { series: 'quorumsign_relay_config_valid{job="r", instance="broken"}', values: '1x4 0x36' }
      - { series: 'quorumsign_relay_config_valid{job="r", instance="corrected"}', values: '1x4 0x8 1x28' }
    alert_rule_test:
      - { eval_time: 3m, alertname: QuorumsignRelayConfig }
      - eval_time: 8m
        alertname: QuorumsignRelayConfig
        exp_alerts:
          - exp_labels: { severity: warning, job: r, instance: broken }
            exp_annotations:
              summary: The relay at broken cannot load its relay.yaml, and may not start again. Its log says why
              runbook: docs/problems.md#relayconfig

  - name: no cosigner is ready and votes are lost, beside a healthy cluster in the same job and on the same chain
    interval: 15s
    input_series:
      - { series: 'quorumsign_ready{job="q", instance="alpha"}', values: '1x4 0x40' }
      - { series: 'quorumsign_silence{job="q", instance="alpha", chain="c", validator="A", cause="no-quorum"}', values: '0x6 1x38' }
      - { series: 'quorumsign_sign_results_total{job="q", instance="alpha", chain="c", result="failed"}', values: '0x4 4x40' }
      - { series: 'quorumsign_sign_results_total{job="q", instance="other", chain="c", result="failed"}', values: '0x4 1x40' }
      - { series: 'quorumsign_ready{job="q", instance="other"}', values: '1x44' }
      - { series: 'quorumsign_silence{job="q", instance="other", chain="c", validator="B", cause="no-quorum"}', values: '0x44' }
    alert_rule_test:
      - eval_time: 2m
        alertname: QuorumsignNoVotes
        exp_alerts:
          - exp_labels: { severity: critical, priority: normal, chain: c, validator: A, cause: no-quorum }
            exp_annotations:
              summary: "No votes are signed on c (no-quorum): quorumsign status says what to do"
              runbook: docs/problems.md#novotes
      - eval_time: 2m
        alertname: QuorumsignCannotSign
        exp_alerts:
          - exp_labels: { severity: critical, job: q }
            exp_annotations:
              summary: "No cosigner can sign: quorumsign status says why"
              runbook: docs/problems.md#cannotsign
      - eval_time: 2m
        alertname: QuorumsignVotesLost
        exp_alerts:
          - exp_labels: { severity: critical, priority: normal, job: q, chain: c, result: failed }
            exp_annotations:
              summary: "Requests of a node got no signature in time: quorumsign explain HEIGHT"
              runbook: docs/problems.md#voteslost

  - name: cosigners of an older release, which have no quorumsign_silence, are not ready and then gone
    interval: 15s
    input_series:
      - { series: 'quorumsign_ready{job="q", instance="alpha"}', values: '1x4 0x8 stale' }
    alert_rule_test:
      - eval_time: 2m
        alertname: QuorumsignCannotSign
        exp_alerts:
          - exp_labels: { severity: critical, job: q }
            exp_annotations:
              summary: "No cosigner can sign: quorumsign status says why"
              runbook: docs/problems.md#cannotsign
      - eval_time: 9m
        alertname: QuorumsignNotScraped
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "Prometheus sees no cosigner. Start them, or correct its targets"
              runbook: docs/problems.md#notscraped

  - name: one cosigner is cut off while the others sign, and each has a job of its own
    interval: 15s
    input_series:
      - { series: 'quorumsign_ready{job="alpha", instance="alpha"}', values: '1x4 0x40' }
      - { series: 'quorumsign_silence{job="alpha", instance="alpha", chain="c", validator="A", cause="no-quorum"}', values: '0x6 1x38' }
      - { series: 'quorumsign_ready{job="beta", instance="beta"}', values: '1x44' }
      - { series: 'quorumsign_silence{job="beta", instance="beta", chain="c", validator="A", cause="no-quorum"}', values: '0x44' }
    alert_rule_test:
      - { eval_time: 5m, alertname: QuorumsignNoVotes }
      - { eval_time: 5m, alertname: QuorumsignCannotSign }
      - eval_time: 5m
        alertname: QuorumsignCosignerNotReady
        exp_alerts:
          - exp_labels: { severity: warning, job: alpha, instance: alpha }
            exp_annotations:
              summary: "A cosigner cannot sign. If another one fails too, blocks may be missed"
              runbook: docs/problems.md#cosignernotready

  - name: every vote is refused, and one cosigner has not seen it yet
    interval: 15s
    input_series:
      - { series: 'quorumsign_ready{job="q", instance="alpha"}', values: '1x20' }
      - { series: 'quorumsign_ready{job="q", instance="beta"}', values: '1x20' }
      - { series: 'quorumsign_silence{job="q", instance="alpha", chain="c", validator="A", cause="refused"}', values: '0x3 1x8 0x8' }
      - { series: 'quorumsign_silence{job="q", instance="beta", chain="c", validator="A", cause="refused"}', values: '0x20' }
    alert_rule_test:
      - eval_time: 1m
        alertname: QuorumsignNoVotes
        exp_alerts:
          - exp_labels: { severity: critical, priority: normal, chain: c, validator: A, cause: refused }
            exp_annotations:
              summary: "No votes are signed on c (refused): quorumsign status says what to do"
              runbook: docs/problems.md#novotes
      - { eval_time: 4m, alertname: QuorumsignNoVotes }

  - name: all targets of one cluster are gone, beside a healthy cluster
    interval: 15s
    input_series:
      - { series: 'quorumsign_ready{job="q", instance="alpha"}', values: '1x4 stale' }
      - { series: 'quorumsign_silence{job="q", instance="alpha", chain="c", validator="A", cause="refused"}', values: '0x4 stale' }
      - { series: 'quorumsign_ready{job="q", instance="other"}', values: '1x240' }
      - { series: 'quorumsign_silence{job="q", instance="other", chain="c", validator="B", cause="refused"}', values: '0x240' }
    alert_rule_test:
      - eval_time: 1m50s
        alertname: QuorumsignAllCosignersDown
        exp_alerts: &down
          - exp_labels: { severity: critical, chain: c, validator: A, cause: all-down }
            exp_annotations:
              summary: "No cosigner of c answers, so probably no votes are signed. Start them"
              runbook: docs/problems.md#allcosignersdown
      - { eval_time: 1h, alertname: QuorumsignAllCosignersDown, exp_alerts: *down }

  - name: a quick rolling restart makes every cosigner miss the same scrape
    interval: 15s
    input_series:
      - { series: 'quorumsign_ready{job="q", instance="alpha"}', values: '1x4 stale 1x8' }
      - { series: 'quorumsign_silence{job="q", instance="alpha", chain="c", validator="A", cause="refused"}', values: '0x4 stale 0x8' }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[3m])', eval_time: 3m, exp_samples: [] }

  - name: a Prometheus that scrapes once a minute sees no dead cosigners
    interval: 1m
    input_series:
      - { series: 'quorumsign_ready{job="q", instance="alpha"}', values: '1x10' }
      - { series: 'quorumsign_silence{job="q", instance="alpha", chain="c", validator="A", cause="refused"}', values: '0x10' }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[10m])', eval_time: 10m, exp_samples: [] }

  - name: a chain is removed on purpose, on a machine and in a pod that gets a new address
    interval: 15s
    input_series:
      - { series: 'quorumsign_ready{job="q", instance="alpha"}', values: '1x40' }
      - { series: 'quorumsign_silence{job="q", instance="alpha", chain="c", validator="A", cause="refused"}', values: '0x4 stale' }
      - { series: 'quorumsign_ready{job="k", instance="one", namespace="n", pod="alpha-0"}', values: '1x4 stale' }
      - { series: 'quorumsign_ready{job="k", instance="two", namespace="n", pod="alpha-0"}', values: '_x5 1x35' }
      - { series: 'quorumsign_silence{job="k", instance="one", namespace="n", pod="alpha-0", chain="c", validator="B", cause="refused"}', values: '0x4 stale' }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[10m])', eval_time: 10m, exp_samples: [] }

  - name: one of two sentries is away, and nodes that dial leave an address unused
    interval: 15s
    input_series:
      - { series: 'quorumsign_node_connected{instance="alpha", chain="c", node="tcp://one:1"}', values: '1x20' }
      - { series: 'quorumsign_node_connected{instance="beta", chain="c", node="tcp://one:1"}', values: '0x20' }
      - { series: 'quorumsign_node_connected{instance="alpha", chain="c", node="tcp://two:1"}', values: '0x20' }
      - { series: 'quorumsign_node_connected{instance="alpha", chain="g", node="grpc://alpha:1"}', values: '1x20' }
      - { series: 'quorumsign_node_connected{instance="beta", chain="g", node="grpc://beta:1"}', values: '0x20' }
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorumsignNodeNotServed
        exp_alerts:
          - exp_labels: { severity: warning, priority: normal, chain: c, node: "tcp://two:1" }
            exp_annotations:
              summary: "No cosigner serves tcp://two:1 of c"
              runbook: docs/problems.md#nodenotserved

  - name: a peer sends its first bad share, and is refused for a moment
    interval: 15s
    input_series:
      - { series: 'quorumsign_bad_shares_total{job="q", instance="alpha", culprit="beta"}', values: '0x20' }
      - { series: 'quorumsign_bad_shares_total{job="q", instance="alpha", culprit="gamma"}', values: '0x4 1x16' }
      - { series: 'quorumsign_peer_fenced{job="q", instance="alpha", peer="gamma"}', values: '0x4 1 0x15' }
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorumsignBadShares
        exp_alerts:
          - exp_labels: { severity: critical, job: q, culprit: gamma }
            exp_annotations:
              summary: "gamma sent a wrong share of a signature. Look whether somebody else controls it"
              runbook: docs/problems.md#badshares
      - eval_time: 3m
        alertname: QuorumsignCosignerRefused
        exp_alerts:
          - exp_labels: { severity: critical, job: q, peer: gamma }
            exp_annotations:
              summary: "gamma came back on an older disk and is refused. It has to be replaced"
              runbook: docs/problems.md#cosignerrefused

  - name: a full disk, slow signatures and a leader that changes every minute
    interval: 1m
    input_series:
      - { series: 'quorumsign_warnings{job="q", instance="alpha", kind="disk"}', values: '1x20' }
      - { series: 'quorumsign_warnings{job="q", instance="alpha", kind="height"}', values: '1x20' }
      - { series: 'quorumsign_sign_latency_seconds_bucket{job="q", instance="alpha", chain="c", le="0.5"}', values: '0+5x20' }
      - { series: 'quorumsign_sign_latency_seconds_bucket{job="q", instance="alpha", chain="c", le="1"}', values: '0+10x20' }
      - { series: 'quorumsign_sign_latency_seconds_bucket{job="q", instance="alpha", chain="c", le="+Inf"}', values: '0+10x20' }
      - { series: 'quorumsign_leader_changes_total{job="q", instance="alpha"}', values: '0+1x20' }
    alert_rule_test:
      - eval_time: 1m
        alertname: QuorumsignHeights
        exp_alerts:
          - exp_labels: { severity: critical, job: q }
            exp_annotations:
              summary: A node may be racing ahead of its chain. quorumsign status names the chain and the nodes
              runbook: docs/problems.md#heights
      - { eval_time: 3m, alertname: QuorumsignWillHurt }
      - { eval_time: 3m, alertname: QuorumsignSlow }
      - { eval_time: 3m, alertname: QuorumsignLeaderChanges }
      - eval_time: 15m
        alertname: QuorumsignWillHurt
        exp_alerts:
          - exp_labels: { severity: warning, job: q, kind: disk }
            exp_annotations:
              summary: "A warning about: disk. quorumsign status says what to do"
              runbook: docs/problems.md#willhurt
      - eval_time: 15m
        alertname: QuorumsignSlow
        exp_alerts:
          - exp_labels: { severity: warning, priority: normal, job: q, chain: c }
            exp_annotations:
              summary: "Signatures for c are slow: quorumsign doctor"
              runbook: docs/problems.md#slow
      - eval_time: 15m
        alertname: QuorumsignLeaderChanges
        exp_alerts:
          - exp_labels: { severity: warning, job: q }
            exp_annotations:
              summary: "The leader changes again and again. Look at the network between the cosigners: quorumsign doctor"
              runbook: docs/problems.md#leaderchanges

  - name: two elections just after the first scrape do not count as six
    interval: 15s
    input_series:
      - { series: 'quorumsign_leader_changes_total{job="q", instance="alpha"}', values: '_x4 2 4x8' }
    alert_rule_test:
      - { eval_time: 80s, alertname: QuorumsignLeaderChanges }
      - { eval_time: 85s, alertname: QuorumsignLeaderChanges }

  - name: backups that are missing, late, or were never set up
    interval: 1m
    input_series:
      - { series: 'quorumsign_backup_missing{job="q", instance="alpha", required="true"}', values: '1x20' }
      - { series: 'quorumsign_warnings{job="q", instance="alpha", kind="backup"}', values: '1x20' }
      - { series: 'quorumsign_backup_missing{job="q", instance="beta", required="true"}', values: '1x5 0x15' }
      - { series: 'quorumsign_backup_missing{job="q", instance="gamma", required="false"}', values: '1x20' }
    alert_rule_test:
      - { eval_time: 5m, alertname: QuorumsignNoBackup }
      - { eval_time: 16m, alertname: QuorumsignWillHurt }
      - eval_time: 16m
        alertname: QuorumsignNoBackup
        exp_alerts:
          - exp_labels: { severity: warning, job: q, instance: alpha }
            exp_annotations:
              summary: "The cosigner at alpha has no current backup: quorumsign status says what to do"
              runbook: docs/problems.md#nobackup

  - name: a bad entry of a chain that is not served, and of one that keeps its settings
    interval: 15s
    input_series:
      - { series: 'quorumsign_bad_chain{job="q", instance="alpha", chain="c", served="false"}', values: '1x8' }
      - { series: 'quorumsign_bad_chain{job="q", instance="alpha", chain="d", served="true"}', values: '1x8' }
    alert_rule_test:
      - eval_time: 1m
        alertname: QuorumsignChainNotServed
        exp_alerts:
          - exp_labels: { severity: critical, job: q, chain: c }
            exp_annotations:
              summary: "A cosigner does not serve c: quorumsign status says which, and why"
              runbook: docs/problems.md#chainnotserved

  - name: a second signer, which two cosigners report
    interval: 15s
    input_series:
      - { series: 'quorumsign_paused{job="q", instance="alpha", chain="c", validator="A", cause="second-signer"}', values: '0x4 1x4 0x4' }
      - { series: 'quorumsign_paused{job="q", instance="beta", chain="c", validator="A", cause="second-signer"}', values: '0x4 1x4 0x4' }
    alert_rule_test:
      - { eval_time: 1m, alertname: QuorumsignSecondSigner }
      - eval_time: 80s
        alertname: QuorumsignSecondSigner
        exp_alerts:
          - exp_labels: { severity: critical, priority: normal, chain: c, validator: A }
            exp_annotations:
              summary: "A second signer has the key of c, so the cluster has paused. Stop that signer: quorumsign status says more"
              runbook: docs/problems.md#secondsigner
      - { eval_time: 3m, alertname: QuorumsignSecondSigner }

  - name: three cosigners see the same misses, and one of them goes blind meanwhile
    interval: 1m
    input_series:
      - { series: 'quorumsign_blocks_missed_in_a_row{job="q", instance="alpha", chain="c", validator="A"}', values: '0 2 6 0x4' }
      - { series: 'quorumsign_blocks_missed_in_a_row{job="q", instance="beta", chain="c", validator="A"}', values: '0 2 6 0x4' }
      - { series: 'quorumsign_rpc_live{job="q", instance="alpha", chain="c", validator="A", endpoint="e"}', values: '1x7' }
      - { series: 'quorumsign_rpc_live{job="q", instance="beta", chain="c", validator="A", endpoint="e"}', values: '1x7' }
      - { series: 'quorumsign_blocks_missed_in_a_row{job="q", instance="gamma", chain="c", validator="A"}', values: '0 2 6x5' }
      - { series: 'quorumsign_rpc_live{job="q", instance="gamma", chain="c", validator="A", endpoint="e"}', values: '1x2 0x20' }
    alert_rule_test:
      - { eval_time: 90s, alertname: QuorumsignMissingBlocks }
      - eval_time: 150s
        alertname: QuorumsignMissingBlocks
        exp_alerts:
          - exp_labels: { severity: critical, priority: normal, chain: c, validator: A }
            exp_annotations:
              summary: "The last 6 blocks of c lack the validator's vote: quorumsign explain HEIGHT"
              runbook: docs/problems.md#missingblocks
      - { eval_time: 4m, alertname: QuorumsignMissingBlocks }
      - { eval_time: 10m, alertname: QuorumsignNoLiveEndpoint }

  - name: A misses a fifth of its blocks, B a twentieth, and three cosigners of C see the same four misses
    interval: 1m
    input_series:
      - { series: 'quorumsign_blocks_total{job="q", instance="alpha", chain="c", validator="A", verdict="missed"}', values: '0+2x30' }
      - { series: 'quorumsign_blocks_total{job="q", instance="alpha", chain="c", validator="A", verdict="signed"}', values: '0+8x30' }
      - { series: 'quorumsign_blocks_total{job="q", instance="b", chain="c", validator="B", verdict="missed"}', values: '0+1x30' }
      - { series: 'quorumsign_blocks_total{job="q", instance="b", chain="c", validator="B", verdict="signed"}', values: '0+19x30' }
      - { series: 'quorumsign_blocks_total{job="q", instance="c1", chain="c", validator="C", verdict="missed"}', values: '0x5 4x25' }
      - { series: 'quorumsign_blocks_total{job="q", instance="c2", chain="c", validator="C", verdict="missed"}', values: '0x5 4x25' }
      - { series: 'quorumsign_blocks_total{job="q", instance="c3", chain="c", validator="C", verdict="missed"}', values: '0x5 4x25' }
    alert_rule_test:
      - { eval_time: 4m, alertname: QuorumsignMissRate }
      - eval_time: 25m
        alertname: QuorumsignMissRate
        exp_alerts:
          - exp_labels: { severity: critical, priority: normal, chain: c, validator: A }
            exp_annotations:
              summary: "Over a tenth of the blocks of c lack the validator's vote: quorumsign status names the heights"
              runbook: docs/problems.md#missrate

  - name: the validator leaves the active set, and then its endpoints fail
    interval: 1m
    input_series:
      - { series: 'quorumsign_in_active_set{job="q", instance="alpha", chain="c", validator="A"}', values: '1 1 0x20' }
      - { series: 'quorumsign_rpc_live{job="q", instance="alpha", chain="c", validator="A", endpoint="e"}', values: '1x5 0x20' }
      - { series: 'quorumsign_rpc_live{job="q", instance="alpha", chain="c", validator="A", endpoint="f"}', values: '0x25' }
    alert_rule_test:
      - { eval_time: 1m, alertname: QuorumsignNotInActiveSet }
      - eval_time: 4m
        alertname: QuorumsignNotInActiveSet
        exp_alerts:
          - exp_labels: { severity: warning, priority: normal, chain: c, validator: A }
            exp_annotations:
              summary: "The validator is not in the active set of c: quorumsign status says why, if the chain tells"
              runbook: docs/problems.md#notinactiveset
      - { eval_time: 9m, alertname: QuorumsignNoLiveEndpoint }
      - { eval_time: 12m, alertname: QuorumsignNotInActiveSet }
      - eval_time: 12m
        alertname: QuorumsignNoLiveEndpoint
        exp_alerts:
          - exp_labels: { severity: warning, priority: normal, chain: c, validator: A }
            exp_annotations:
              summary: "No RPC endpoint of c shows new blocks, so missed blocks and a second signer go unseen"
              runbook: docs/problems.md#noliveendpoint

  - name: the disk of a cosigner hangs while no chain is asked
    interval: 15s
    input_series:
      - { series: 'quorumsign_sick{job="q", instance="alpha", member="beta", cause="disk"}', values: '1x20' }
      - { series: 'quorumsign_sick{job="q", instance="beta", member="beta", cause="disk"}', values: '1x20' }
      - { series: 'quorumsign_ready{job="q", instance="beta"}', values: '0x20' }
      - { series: 'quorumsign_hidden{job="q", instance="beta", code="not-ready"}', values: '1x20' }
    alert_rule_test:
      - { eval_time: 15s, alertname: QuorumsignCosignerSick }
      - { eval_time: 4m, alertname: QuorumsignCosignerNotReady }
      - eval_time: 4m
        alertname: QuorumsignCosignerSick
        exp_alerts:
          - exp_labels: { severity: warning, job: q, member: beta, cause: disk }
            exp_annotations:
              summary: "beta is too slow for the chains (disk). Look at its machine, and stop no other cosigner"
              runbook: docs/problems.md#cosignersick
