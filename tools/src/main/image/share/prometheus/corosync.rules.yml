# Alerts on the metrics of `gatun metrics`, for `rule_files` of Prometheus.
groups:
  - name: corosync
    rules:
      - alert: CorosyncProblem
        # Covers all that `gatun status` reports. The metric supplies the severity: warning, critical or unknown.
        expr: max without (nodes) (corosync_health_problem)
        for: 30s
        annotations:
          summary: "{{ $labels.instance }} reports {{ $labels.id }}"
          description: >-
            {{ range query (printf "corosync_health_problem{instance=%q,id=%q,nodes!=''}" $labels.instance $labels.id) -}}
            Affected nodes: {{ .Labels.nodes }}. {{ end -}}
            For details, run gatun status on that host, or open http://{{ $labels.instance }}/.
      - alert: CorosyncExporterDown
        # While the scrape fails, all other alerts for this host resolve.
        expr: up{job="corosync"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Cannot scrape metrics from {{ $labels.instance }}
          description: The host is down or unreachable, or gatun metrics is not running. See systemctl status gatun-metrics.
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
