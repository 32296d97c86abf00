# Alerts for Prometheus. Each description says where to look first, and the runbook says what to do.
groups:
  - name: agentnet
    rules:
      - alert: AgentNetHasNoCoordinator
        expr: absent(agentnet_coordinator_epoch)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: No tasks are accepted.
          description: Either no node runs, or the database is unavailable. `agentnet doctor` says which.
          runbook: docs/operations.md#the-database-is-gone

      - alert: AgentNetIsSplit
        expr: count(agentnet_coordinator_epoch) > 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} nodes report that they run the coordinator."
          description: Only one of them can write to the journal, so no task is lost. Compare the output of `agentnet cluster` on these nodes.
          runbook: docs/operations.md#the-network-is-split

      - alert: AgentNetNodeIsUnreachable
        expr: max(agentnet_members{state="unreachable"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} nodes cannot be reached by other nodes."
          description: "`agentnet cluster` shows which. Usually they return or are removed from the cluster within seconds."
          runbook: docs/operations.md#the-network-is-split

      - alert: AgentNetNodeIsSick
        expr: max by (member, reason) (agentnet_member_sick) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The node {{ $labels.member }} is sick ({{ $labels.reason }})."
          description: "`agentnet doctor` says what it lacks, and whether other nodes do its work."
          runbook: docs/operations.md#a-node-is-sick

      - alert: AgentNetWriterFails
        expr: max by (member, writer) (agentnet_writer_failing) > 0
        labels: { severity: critical }
        annotations:
          summary: "The node {{ $labels.member }} has failed to write {{ $labels.writer }} for 30 s."
          description: "`agentnet doctor` shows the error of the database."
          runbook: docs/operations.md#a-writer-fails

      - alert: AgentNetCoordinatorKeepsRestarting
        expr: max(max_over_time(agentnet_coordinator_epoch[15m])) - min(min_over_time(agentnet_coordinator_epoch[15m])) > 3
        labels: { severity: warning }
        annotations:
          summary: The coordinator has restarted {{ $value }} times within 15 minutes.
          description: Its writes fail, or its nodes die. The log of its node says why.
          runbook: docs/operations.md#the-database-is-gone

      - alert: AgentNetDatabaseIsSlow
        expr: histogram_quantile(0.95, sum by (le) (rate(agentnet_journal_write_duration_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Tasks wait {{ $value | humanizeDuration }} for the database.
          description: Check the disk of the database, and what else uses it.
          runbook: docs/operations.md#tasks-wait

      - alert: AgentNetDatabaseFallsBehind
        expr: agentnet_tasks_unstored > 100000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} ended tasks are not stored yet. At 200,000, new tasks are refused."
          description: Submit fewer tasks for a while, or use a faster disk for the database.
          runbook: docs/operations.md#tasks-wait

      - alert: AgentNetQueueIsNearlyFull
        expr: sum(agentnet_tasks_open) / max(agentnet_tasks_open_limit) > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The number of open tasks has reached {{ $value | humanizePercentage }} of its limit."
          description: Start more agents, or raise AgentNet:Tasks:MaxOpen.
          runbook: docs/operations.md#tasks-wait

      - alert: AgentNetTaskMemoryIsNearlyFull
        expr: max(agentnet_tasks_memory_bytes) / max(agentnet_tasks_memory_limit_bytes) > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The open tasks take {{ $value | humanizePercentage }} of the memory that the coordinator has for them."
          description: Start more agents, give the nodes more memory, or raise AgentNet:Tasks:MaxOpenBytes.
          runbook: docs/operations.md#tasks-wait

      - alert: AgentNetRefusesMessages
        expr: sum(rate(agentnet_exchanges_refused_total[2m])) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Messages are refused because of overload.
          description: Start more nodes. `agentnet doctor` names the capability.
          runbook: docs/operations.md#tasks-wait

      - alert: AgentNetModelDown
        expr: max by (model) (agentnet_model_down) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The language model {{ $labels.model }} is down."
          description: Its tasks wait, or use its fallback. `agentnet doctor` names the cause.
          runbook: docs/operations.md#tasks-wait

      - alert: AgentNetTasksStandStill
        expr: sum(agentnet_tasks_open{state="pending"}) > 0 and sum(agentnet_attempts_running) == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} tasks wait, and no agent is working."
          description: Their agents are paused, unhealthy or missing. `agentnet agents` shows them.
          runbook: docs/operations.md#tasks-wait

      - alert: AgentNetTasksFail
        expr: |
          sum by (capability) (rate(agentnet_task_duration_seconds_count{state=~"failed|timed-out"}[10m]))
            / sum by (capability) (rate(agentnet_task_duration_seconds_count[10m])) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the tasks for {{ $labels.capability }} fail."
          description: "`agentnet tasks --state failed,timed-out --capability {{ $labels.capability }}` says why."
          runbook: docs/operations.md#tasks-fail

      - alert: AgentNetTasksAreHeld
        expr: sum(agentnet_tasks_held) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} tasks are held until their code is corrected."
          description: "`agentnet tasks --held` lists them with their reasons. They repeat nothing meanwhile."
          runbook: docs/operations.md#tasks-are-held

      # A series begins with its first warning and moves with the coordinator, so increase() would miss warnings.
      - alert: AgentNetCodeHasMistakes
        expr: |
          sum by (capability, code) (agentnet_code_warnings_total) > 0
            unless sum by (capability, code) (agentnet_code_warnings_total)
              == max by (capability, code) (max_over_time(agentnet_code_warnings_total[15m] offset 1h))
        labels: { severity: warning }
        annotations:
          summary: "The code of {{ $labels.capability }} has made the mistake {{ $labels.code }} within the last hour."
          description: "Finished work may have been repeated. `agentnet doctor` shows the newest task and the remedy."
          runbook: docs/operations.md#the-code-of-a-task-has-a-mistake

      - alert: AgentNetSchedulesFail
        expr: sum(agentnet_schedules_failing) > 0
        labels: { severity: warning }
        annotations:
          summary: "The last tasks of {{ $value }} schedules have all failed."
          description: "`agentnet schedule` shows which."
          runbook: docs/operations.md#schedules-fail

      - alert: AgentNetSchedulesAreLate
        expr: sum(agentnet_schedules_late) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} schedules are due, and their tasks cannot be submitted."
          description: "`agentnet doctor` says why."
          runbook: docs/operations.md#schedules-fail

      - alert: AgentNetAttemptsAreLost
        expr: sum by (reason) (increase(agentnet_attempts_lost_total{reason=~"lease-expired|max-crashes-exceeded"}[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanize }} attempts were lost with their process ({{ $labels.reason }})."
          description: The tasks run again on other nodes. A task that crashes its process each time eventually fails.
          runbook: docs/operations.md#tasks-fail

      - alert: AgentNetAgentsAreMissing
        expr: sum by (state) (agentnet_agents{state=~"disconnected|unhealthy"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} agents are {{ $labels.state }}."
          description: "`agentnet agents --status {{ $labels.state }}` lists them."
          runbook: docs/operations.md#agents-are-missing

      - alert: AgentNetMessagesAreNotTaken
        expr: sum by (reason) (increase(agentnet_dead_letters_total[15m])) > 10
        labels: { severity: info }
        annotations:
          summary: "{{ $value | humanize }} messages were accepted by no agent ({{ $labels.reason }})."
          description: "`agentnet deadletters` shows them with their senders."
          runbook: docs/operations.md#agents-are-missing

      - alert: AgentNetRequestsAreRefused
        expr: sum by (client) (increase(agentnet_requests_refused_total[15m])) > 100
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanize }} requests of {{ if $labels.client }}{{ $labels.client }}{{ else }}clients without a name{{ end }} were refused."
          description: "`agentnet clients` shows which clients are refused, and what they may do."
          runbook: docs/operations.md#requests-are-refused

      - alert: AgentNetCallerBehavesUnusually
        expr: sum by (client, kind) (increase(agentnet_threats_total[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "Unusual behaviour ({{ $labels.kind }}) of {{ if $labels.client }}{{ $labels.client }}{{ else }}a caller without a name{{ end }}."
          description: "`agentnet audit --action threats` shows the caller, and whether it was suspended."
          runbook: docs/operations.md#a-caller-behaves-unusually
