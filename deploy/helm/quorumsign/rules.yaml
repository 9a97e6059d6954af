# Alerts for Prometheus, as they are: `rule_files: [rules.yaml]`. With the Prometheus operator, the chart has them
# (`prometheusRule.enabled`), for its own namespace. Each metric has braces, so that the chart can add that.
#
# Scrape all cosigners every 15 s or more often. Jobs may have any name: the cosigners of a cluster are those with the
# same `chain` and `validator` in quorumsign_silence.
#
# Many alerts come once for each chain. Route them in Alertmanager with `group_by: [alertname]`, so that an outage of
# 256 chains is one page for each kind of alert.
#
# One incident pages once, because a cause hides its consequences. The cosigners decide that, and say it in
# quorumsign_hidden. So a rule names only its own code, and a cosigner of an older release hides nothing.
#
# The annotation `runbook` is the alert's row in the manual, as a path in Quorumsign's repository. That row is made
# from the comment with two signs above the alert, or is that of the finding which the comment names.
groups:
  - name: quorumsign
    # Prometheus' default of one minute would be all the time that an alert has.
    interval: 5s
    rules:
      # The validators that have a ready cosigner.
      - record: quorumsign:validator:ready
        expr: group by (namespace, chain, validator) (quorumsign_silence{} and on (job, instance) quorumsign_ready{} == 1)
      # The cosigners that each validator had in the last day. Kubernetes drops the target of a pod that is gone.
      - record: quorumsign:cosigner:known
        expr: group without (cause) (max_over_time(quorumsign_silence{}[1d]))
      # The cosigners that answered the last scrape, or the one before.
      - record: quorumsign:cosigner:alive
        expr: group without () (quorumsign_ready{} or last_over_time(quorumsign_ready{}[25s]))

      # The cosigners that see new blocks. What the others last saw may be long over.
      - record: quorumsign:cosigner:seeing
        expr: group without (endpoint) (quorumsign_rpc_live{} == 1)

      # A consequence outlasts its cause for a moment: an unjailed validator votes only some blocks later.
      - record: quorumsign:hidden
        expr: group without () (quorumsign_hidden{} or last_over_time(quorumsign_hidden{}[30s]))
      # The warnings that nothing hides.
      - record: quorumsign:warnings
        expr: quorumsign_finding{kind!=""} or (quorumsign_warnings{} unless on (job, instance) quorumsign_checked{} == 1)

      ## Finding: tombstoned
      - alert: QuorumsignTombstoned
        expr: group by (chain, validator) (quorumsign_finding{code="tombstoned"})
        labels:
          severity: critical
          # The highest that a cosigner gives the chain. A join would drop the alerts of a release without this metric.
          priority: &priority >-
            {{ with printf `max(last_over_time(quorumsign_chain_priority{chain=%q, validator=~"%s.*"}[5m]))`
            $labels.chain $labels.validator | query }}{{ $rank := first . | value }}{{ if lt $rank 0.0 }}low{{
            else if gt $rank 0.0 }}high{{ else }}normal{{ end }}{{ else }}normal{{ end }}
        annotations:
          summary: "The validator is tombstoned on {{ $labels.chain }} for a double sign. Stop every other signer that has its key"
          runbook: docs/problems.md#tombstoned
      ## Finding: jailed
      - alert: QuorumsignJailed
        expr: group by (chain, validator) (quorumsign_finding{code="jailed"})
        labels: { severity: critical, priority: *priority }
        annotations:
          summary: "The validator is jailed on {{ $labels.chain }}: quorumsign status says from when unjailing works"
          runbook: docs/problems.md#jailed
      # If the cosigners name different causes, that of the most counts, and a ready one counts twice.
      ## Finding: near-jail
      - alert: QuorumsignNearJail
        expr: |
          topk by (chain, validator) (1, sum by (chain, validator, cause) (
            (2 * quorumsign_finding{code="near-jail"} and on (job, instance) quorumsign_ready{} == 1)
            or quorumsign_finding{code="near-jail"}
          ))
        labels: { severity: critical, priority: *priority }
        annotations:
          summary: "The validator will soon be jailed on {{ $labels.chain }} ({{ $labels.cause }}): quorumsign status says when, and what to do"
          runbook: docs/problems.md#nearjail
      ## Finding: second-signer
      - alert: QuorumsignSecondSigner
        expr: group by (chain, validator) (quorumsign_paused{cause="second-signer"} == 1 unless on (job, instance, chain) quorumsign:hidden{code="second-signer"})
        labels: { severity: critical, priority: *priority }
        annotations:
          summary: "A second signer has the key of {{ $labels.chain }}, so the cluster has paused. Stop that signer: quorumsign status says more"
          runbook: docs/problems.md#secondsigner
      ## Finding: held
      - alert: QuorumsignChainHeld
        expr: |
          group by (chain, validator, cause) (
            (quorumsign_paused{cause=~"wrong-key|recovery"} == 1 or quorumsign_finding{code="held"})
            unless on (job, instance, chain) quorumsign:hidden{code="held"}
          )
        labels: { severity: critical, priority: *priority }
        annotations:
          summary: "A cosigner does not sign {{ $labels.chain }} ({{ $labels.cause }}): quorumsign status says what to do"
          runbook: docs/problems.md#chainheld
      ## Finding: paused
      - alert: QuorumsignPaused
        expr: group by (chain, validator) (quorumsign_paused{cause="operator"} == 1 unless on (job, instance, chain) quorumsign:hidden{code="paused"})
        labels: { severity: warning, priority: *priority }
        annotations:
          summary: "An operator has paused {{ $labels.chain }}. The cluster signs nothing until quorumsign resume"
          runbook: docs/problems.md#paused
      # Every cosigner reports the same blocks. So these take the highest value, and never the sum.
      ## Finding: missing-blocks
      - alert: QuorumsignMissingBlocks
        expr: |
          max by (chain, validator) (
            quorumsign_blocks_missed_in_a_row{} and quorumsign:cosigner:seeing{}
            unless on (job, instance, chain) quorumsign:hidden{code="missing-blocks"}
            unless (quorumsign_blocks_missed_in_a_row{} offset 15s < 5 and on (job, instance) quorumsign_checked{} == 1)
          ) >= 5
        # On a fast chain, five blocks are missed before the cause shows. A cosigner that can name it gets 15 s more.
        for: 30s
        labels: { severity: critical, priority: *priority }
        annotations:
          summary: "The last {{ $value }} blocks of {{ $labels.chain }} lack the validator's vote: quorumsign explain HEIGHT"
          runbook: docs/problems.md#missingblocks
      # At least ten misses, so that a cosigner that has just started does not judge by three blocks. The counter
      # also has the misses of an outage or a jailing that is over, so the cosigner must find new ones.
      # The minutes of a move or a pause are left out.
      ## Finding: miss-rate
      - alert: QuorumsignMissRate
        expr: |
          max by (chain, validator) (
            (sum without (verdict) (sum_over_time((
              60 * rate(quorumsign_blocks_total{verdict="missed"}[2m])
              unless on (job, instance, chain) max_over_time(quorumsign_paused{}[3m]) == 1
            )[30m:1m])) >= 10)
            / sum without (verdict) (increase(quorumsign_blocks_total{verdict!="outside"}[30m]))
            unless on (job, instance, chain) (
              quorumsign_blocks_total{} and on (job, instance) quorumsign_checked{} == 1
              unless on (job, instance, chain) last_over_time(quorumsign_finding{code="miss-rate"}[2m])
            )
          ) > 0.1
        for: 5m
        labels: { severity: critical, priority: *priority }
        annotations:
          summary: "Over a tenth of the blocks of {{ $labels.chain }} lack the validator's vote: quorumsign status names the heights"
          runbook: docs/problems.md#missrate
      # A cosigner that is cut off sees a silence while the others sign. So it counts only if none is ready.
      ## Finding: no-votes
      - alert: QuorumsignNoVotes
        expr: |
          max by (chain, validator, cause) (
            (
              (quorumsign_silence{} == 1 and on (job, instance) quorumsign_ready{} == 1)
              or (quorumsign_silence{} == 1 unless on (chain, validator) quorumsign:validator:ready{})
            ) unless on (job, instance, chain) quorumsign:hidden{code="no-votes"}
          )
        labels: { severity: critical, priority: *priority }
        annotations:
          summary: "No votes are signed on {{ $labels.chain }} ({{ $labels.cause }}): quorumsign status says what to do"
          runbook: docs/problems.md#novotes
      # A cosigner that answers without the chain has had it removed on purpose. A pod keeps its name, not its address.
      # The offset gives a Prometheus that was stopped for long the time for its first scrapes.
      ## No cosigner of a validator answers Prometheus. Start them, or fix the network between them and Prometheus. The
      ## alert ends after a day even if they stay down.
      - alert: QuorumsignAllCosignersDown
        expr: |
          group by (chain, validator) (quorumsign:cosigner:known{} and quorumsign:cosigner:known{} offset 15s)
          unless on (chain, validator) (
            (quorumsign:cosigner:known{} and on (job, instance) quorumsign:cosigner:alive{})
            or (quorumsign:cosigner:known{pod!=""} and on (namespace, pod) quorumsign:cosigner:alive{})
          )
        for: 15s
        labels: { severity: critical, cause: all-down }
        annotations:
          summary: "No cosigner of {{ $labels.chain }} answers, so probably no votes are signed. Start them"
          runbook: docs/problems.md#allcosignersdown
      ## Prometheus sees no cosigner, so no other alert can fire. Start them, or correct the targets. `http.listen` is
      ## on 127.0.0.1 unless you change it.
      - alert: QuorumsignNotScraped
        expr: absent(quorumsign_ready{}) unless on () quorumsign:cosigner:known{}
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus sees no cosigner. Start them, or correct its targets"
          runbook: docs/problems.md#notscraped
      ## Finding: cannot-sign
      - alert: QuorumsignCannotSign
        expr: |
          max by (namespace, job) (
            quorumsign_ready{}
            unless on (job, instance) (quorumsign_silence{} and on (chain, validator) quorumsign:validator:ready{})
          ) == 0
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "No cosigner can sign: quorumsign status says why"
          runbook: docs/problems.md#cannotsign
      # A node asks again after a short stall, and may well get its signature then.
      ## Finding: votes-lost
      - alert: QuorumsignVotesLost
        expr: |
          max by (namespace, job, chain, result) (
            increase(quorumsign_sign_results_total{result="failed"}[5m])
            unless on (job, instance, chain) last_over_time(quorumsign:hidden{code="votes-lost"}[5m])
          ) >= 3
        for: 30s
        labels: { severity: critical, priority: *priority }
        annotations:
          summary: "Requests of a node got no signature in time: quorumsign explain HEIGHT"
          runbook: docs/problems.md#voteslost
      # A node that races ahead gets signatures, and each costs a later vote. So it is no silence.
      ## Finding: heights
      - alert: QuorumsignHeights
        expr: sum by (namespace, job) (quorumsign:warnings{kind="height"} unless on (job, instance, chain) quorumsign:hidden{code="heights"}) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "A node may be racing ahead of its chain. quorumsign status names the chain and the nodes"
          runbook: docs/problems.md#heights
      # Such a chain has no other series at this cosigner, so no other alert would tell of it.
      ## Finding: bad-entry
      - alert: QuorumsignChainNotServed
        expr: group by (namespace, job, chain) (quorumsign_bad_chain{served="false"} == 1)
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "A cosigner does not serve {{ $labels.chain }}: quorumsign status says which, and why"
          runbook: docs/problems.md#chainnotserved
      ## Finding: no-spare
      - alert: QuorumsignNoSpare
        expr: group by (namespace, job) (quorumsign_finding{code="no-spare"})
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "The next failure of a cosigner stops the cluster. quorumsign status says which is missing"
          runbook: docs/problems.md#nospare
      ## Finding: cosigner-refused
      - alert: QuorumsignCosignerRefused
        expr: max by (namespace, job, peer) (max_over_time(quorumsign_peer_fenced{}[5m])) == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.peer }} came back on an older disk and is refused. It has to be replaced"
          runbook: docs/problems.md#cosignerrefused
      ## The cosigner in `culprit` has sent a signature share that does not verify. Check that t others are ready, and
      ## stop it. Unless you can rule out an attacker, replace it under a new name: docs/members.md#a-machine-is-gone
      - alert: QuorumsignBadShares
        expr: sum by (namespace, job, culprit) (increase(quorumsign_bad_shares_total{}[1h])) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.culprit }} sent a wrong share of a signature. Look whether somebody else controls it"
          runbook: docs/problems.md#badshares

      # `MissRate` needs half an hour of counters, which have nothing of the time when no cosigner ran.
      ## Finding: miss-rate
      - alert: QuorumsignMissesAddUp
        expr: group by (chain, validator) (last_over_time(quorumsign_finding{code="miss-rate"}[2m]))
        labels: { severity: warning, priority: *priority }
        annotations:
          summary: "Ten or more recent blocks of {{ $labels.chain }} lack the validator's vote: quorumsign status names the heights"
          runbook: docs/problems.md#missesaddup
      ## Finding: upgrade-planned
      - alert: QuorumsignUpgradePlanned
        expr: group by (chain, validator) (quorumsign_finding{code="upgrade-planned"})
        labels: { severity: info, priority: *priority }
        annotations:
          summary: "An upgrade of {{ $labels.chain }} is planned: quorumsign status has its name and height"
          runbook: docs/problems.md#upgradeplanned
      ## Finding: chain-halted
      - alert: QuorumsignChainHalted
        expr: group by (chain, validator, cause) (quorumsign_finding{code=~"upgrade-halt|chain-halted"})
        labels: { severity: warning, priority: *priority }
        annotations:
          summary: "{{ $labels.chain }} shows no new blocks ({{ $labels.cause }}). Compare the height in quorumsign status with an explorer"
          runbook: docs/problems.md#chainhalted
      # Unless the chain gives the reason, NoVotes fires too. A new validator may wait long for its stake.
      ## Finding: outside-set
      - alert: QuorumsignNotInActiveSet
        expr: |
          min by (chain, validator) (
            quorumsign_in_active_set{} and quorumsign:cosigner:seeing{}
            unless on (job, instance, chain) quorumsign:hidden{code="outside-set"}
          ) == 0
          or group by (chain, validator) (quorumsign_finding{code="inactive"})
        for: 1m
        labels: { severity: warning, priority: *priority }
        annotations:
          summary: "The validator is not in the active set of {{ $labels.chain }}: quorumsign status says why, if the chain tells"
          runbook: docs/problems.md#notinactiveset
      ## Finding: requests-refused
      - alert: QuorumsignRequestsRefused
        expr: group by (chain, validator, cause) (quorumsign_finding{code="requests-refused"})
        for: 1m
        labels: { severity: warning, priority: *priority }
        annotations:
          summary: "Requests of {{ $labels.chain }} keep being refused ({{ $labels.cause }}): quorumsign status says why, and what to do"
          runbook: docs/problems.md#requestsrefused
      ## Finding: proposals-lost
      - alert: QuorumsignProposalsLost
        expr: group by (chain, validator) (quorumsign_finding{code="proposals-lost"})
        for: 1m
        labels: { severity: warning, priority: *priority }
        annotations:
          summary: "The signed proposals of {{ $labels.chain }} do not become blocks: quorumsign status names the heights"
          runbook: docs/problems.md#proposalslost
      ## No RPC endpoint shows new blocks, so missed blocks and a second signer go unseen. See whether the chain has
      ## halted. If not, `quorumsign doctor` tries each endpoint.
      - alert: QuorumsignNoLiveEndpoint
        expr: max by (chain, validator) (quorumsign_rpc_live{} unless on (job, instance, chain) quorumsign:hidden{code="rpc"}) == 0
        for: 5m
        labels: { severity: warning, priority: *priority }
        annotations:
          summary: "No RPC endpoint of {{ $labels.chain }} shows new blocks, so missed blocks and a second signer go unseen"
          runbook: docs/problems.md#noliveendpoint
      ## The cluster has stood by for a day. Finish the move with `quorumsign resume`, or remove the chain.
      - alert: QuorumsignLongStandby
        expr: group by (chain, validator) (max_over_time(quorumsign_paused{cause="standby"}[5m]) == 1)
        for: 1d
        labels: { severity: warning, priority: *priority }
        annotations:
          summary: "The cluster has stood by for {{ $labels.chain }} for a day, and signs nothing. Finish the move: quorumsign resume"
          runbook: docs/problems.md#longstandby
      # Nodes that dial (grpc) may leave an address unused. In a standby the nodes have their old signer.
      ## Finding: node-away
      - alert: QuorumsignNodeNotServed
        expr: |
          max by (chain, node) (quorumsign_node_connected{}) == 0
          unless on (chain, node) (quorumsign_node_connected{node=~"grpc://.*"} and on (chain) quorumsign_node_connected{} == 1)
          unless on (chain, node) (quorumsign_node_connected{} and on (job, instance, chain) quorumsign_paused{cause=~"standby|operator"} == 1)
          and on (chain, node) (quorumsign_node_connected{} unless on (job, instance, chain) quorumsign:hidden{code="node-away"})
        for: 2m
        labels: { severity: warning, priority: *priority }
        annotations:
          summary: "No cosigner serves {{ $labels.node }} of {{ $labels.chain }}"
          runbook: docs/problems.md#nodenotserved
      ## One cosigner does not answer Prometheus. Start it, or check `http.listen` and the firewall. Stop no other
      ## cosigner meanwhile.
      - alert: QuorumsignCosignerDown
        expr: up == 0 and on (job, instance) quorumsign:cosigner:known{}
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The cosigner at {{ $labels.instance }} does not answer Prometheus"
          runbook: docs/problems.md#cosignerdown
      ## Finding: cosigner-sick
      - alert: QuorumsignCosignerSick
        expr: group by (namespace, job, member, cause) (quorumsign_sick{})
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.member }} is too slow for the chains ({{ $labels.cause }}). Look at its machine, and stop no other cosigner"
          runbook: docs/problems.md#cosignersick
      ## Finding: not-ready
      - alert: QuorumsignCosignerNotReady
        expr: quorumsign_ready{} == 0 unless on (job, instance) quorumsign:hidden{code="not-ready"}
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "A cosigner cannot sign. If another one fails too, blocks may be missed"
          runbook: docs/problems.md#cosignernotready
      ## Finding: cosigner-away
      - alert: QuorumsignCosignerGone
        expr: min by (namespace, job, peer) (quorumsign_peer_connected{}) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Others have no connection with {{ $labels.peer }}"
          runbook: docs/problems.md#cosignergone
      ## A warning has lasted for 5 minutes. `quorumsign status` names its code, and the findings above have each `kind`.
      - alert: QuorumsignWillHurt
        expr: sum by (namespace, job, kind) (quorumsign:warnings{kind!~"height|backup"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A warning about: {{ $labels.kind }}. quorumsign status says what to do"
          runbook: docs/problems.md#willhurt
      # Only where backups are set up. Others may have copies that no cosigner knows of.
      ## Finding: backup
      - alert: QuorumsignNoBackup
        expr: group by (namespace, job, instance) (quorumsign_backup_missing{required="true"} == 1 or quorumsign_warnings{kind="backup"} > 0)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The cosigner at {{ $labels.instance }} has no current backup: quorumsign status says what to do"
          runbook: docs/problems.md#nobackup
      # Only where Prometheus scrapes the relays too.
      ## A relay cannot load its `relay.yaml`, and may not start again. Read its log, and run `quorumsign cluster
      ## apply`.
      - alert: QuorumsignRelayConfig
        expr: group by (namespace, job, instance) (quorumsign_relay_config_valid{} == 0)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The relay at {{ $labels.instance }} cannot load its relay.yaml, and may not start again. Its log says why"
          runbook: docs/problems.md#relayconfig
      ## More than one signature in a hundred takes over 0.5 s. Run `quorumsign doctor`, which measures the disks and
      ## the network.
      - alert: QuorumsignSlow
        expr: histogram_quantile(0.99, sum by (namespace, job, chain, le) (rate(quorumsign_sign_latency_seconds_bucket{}[10m]))) > 0.5
        for: 10m
        labels: { severity: warning, priority: *priority }
        annotations:
          summary: "Signatures for {{ $labels.chain }} are slow: quorumsign doctor"
          runbook: docs/problems.md#slow
      ## The leader has changed more than five times in 15 minutes. Look for a cosigner that restarts or lacks CPU
      ## time. If cosigners are distant, or their machines pause for over 70 ms at times, raise `raft.election`.
      - alert: QuorumsignLeaderChanges
        # `increase` extrapolates a young series, up to three times. The counter itself must have moved that far.
        expr: |
          max by (namespace, job) (
            increase(quorumsign_leader_changes_total{}[15m])
            and max_over_time(quorumsign_leader_changes_total{}[15m]) - min_over_time(quorumsign_leader_changes_total{}[15m]) > 5
          ) > 5
        labels: { severity: warning }
        annotations:
          summary: "The leader changes again and again. Look at the network between the cosigners: quorumsign doctor"
          runbook: docs/problems.md#leaderchanges
