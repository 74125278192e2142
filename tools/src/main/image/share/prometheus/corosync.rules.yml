# Alerts on the metrics of `gatun metrics`, for `rule_files` of Prometheus.
groups:
  - name: corosync
    rules:
      - alert: CorosyncDown
        expr: corosync_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The cluster engine is not responding on {{ $labels.instance }}
          description: Check its log with journalctl -u corosync on that host.
      - alert: CorosyncExporterDown
        # While the scrape fails, all other alerts for this host resolve.
        expr: up{job="corosync"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Cannot scrape metrics from {{ $labels.instance }}
          description: The host is down or unreachable, or gatun metrics is not running. See systemctl status gatun-metrics.
      - alert: CorosyncWithoutQuorum
        expr: ha_cluster_corosync_quorate == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The partition that contains {{ $labels.instance }} has no quorum
          description: Resources in this partition are stopped until enough nodes rejoin. See corosync-quorumtool -s.
      - alert: CorosyncNodeMissing
        expr: corosync_member == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.node_id }} {{ $labels.node }} is not in the ring of {{ $labels.instance }}
          description: With Gatun, `gatun why` shows the cause.
      - alert: CorosyncLinkDown
        expr: corosync_knet_link_connected == 0 and on (instance, node_id) corosync_member == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.node_id }} is unreachable from {{ $labels.instance }} over link {{ $labels.link }}
          description: Traffic uses another link, with reduced redundancy. See corosync-cfgtool -n.
      - alert: CorosyncLinkDegraded
        expr: corosync_engine_link_degraded == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Link {{ $labels.link }} from {{ $labels.instance }} to node {{ $labels.node_id }} loses or delays packets
          description: >-
            {{ $of := printf "{instance=%q,node_id=%q,link=%q}" $labels.instance $labels.node_id $labels.link -}}
            {{ range query (print "corosync_engine_link_degraded_unanswered" $of) }}{{ .Value }}{{ end }} of
            {{ range query (print "corosync_engine_link_degraded_pings" $of) }}{{ .Value }}{{ end }} pings were unanswered
            ({{ range query (print "corosync_engine_link_degraded_lost_outbound" $of) }}{{ .Value }}{{ end }} known lost outbound,
            {{ range query (print "corosync_engine_link_degraded_lost_inbound" $of) }}{{ .Value }}{{ end }} inbound), round trip
            {{ range query (print "corosync_engine_link_degraded_rtt_seconds" $of) }}{{ .Value | humanizeDuration }}{{ end }}.
            {{ range query (print "corosync_engine_link_in_use" $of) }}{{ if .Value }}The link is still in use.{{ else }}The engine sends on another link.{{ end }}{{ end }}
      - alert: CorosyncLinkFlapping
        expr: increase(corosync_knet_link_down_count_total[15m]) > 3
        labels: {severity: warning}
        annotations:
          summary: Link {{ $labels.link }} from {{ $labels.instance }} to node {{ $labels.node_id }} is flapping
          description: Check for a faulty cable or switch port, or network congestion.
      - alert: CorosyncRingUnstable
        expr: increase(corosync_srp_operational_token_lost_total[15m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} lost the token {{ $value | humanize }} times in 15 minutes"
          description: Nodes pause for longer than the token timeout, or packet loss is high. With Gatun, `gatun why` shows details.
      - alert: CorosyncConfigurationDrift
        expr: corosync_config_drift > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports {{ $labels.problem }}"
          description: "{{ $labels.description }}"
      - alert: CorosyncMessagesLost
        expr: rate(corosync_srp_mcast_retx_total[5m]) > 0.05 * rate(corosync_srp_mcast_tx_total[5m]) + 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} retransmits {{ $value | humanize }} messages per second"
          description: The network drops packets, or a node does not read them fast enough.
      - alert: CorosyncTokenSlow
        expr: >-
          histogram_quantile(0.99, rate(corosync_engine_token_rotations_seconds_bucket[5m])) > on (instance) corosync_token_timeout_seconds / 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The p99 token rotation time on {{ $labels.instance }} exceeds half the token timeout
          description: Token loss is likely. Run `gatun advise` for suitable timeouts.
      - alert: CorosyncProcessPaused
        expr: time() - corosync_schedmiss_timestamp_seconds{number="0"} < 600
        labels: {severity: warning}
        annotations:
          summary: The engine on {{ $labels.instance }} was paused for most of the token timeout
          description: The host was overloaded, or a virtual machine was suspended. A longer pause may get this node excluded from the ring.
      - alert: CorosyncSlowClients
        expr: corosync_ipcs_queueing > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Clients of {{ $labels.service }} on {{ $labels.instance }} are not reading their events fast enough
          description: To find the client, check queued in corosync-cmapctl -m stats stats.ipcs.
