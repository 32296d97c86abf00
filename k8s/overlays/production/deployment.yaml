apiVersion: apps/v1
kind: Deployment
metadata:
  name: agentnet
spec:
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    spec:
      automountServiceAccountToken: true
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: agentnet
      # A second spread constraint would switch off the first on machines that have no zone.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: agentnet
      containers:
        - name: agentnet
          env:
            - name: AgentNet__Host
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: AgentNet__Region
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/region']
            - name: AgentNet__Zone
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            - name: AgentNet__Port
              value: "4053"
            - name: AgentNet__Discovery
              value: kubernetes
            - name: AgentNet__Certificate
              value: /certificate
            - name: AgentNet__Database
              valueFrom:
                secretKeyRef:
                  name: agentnet
                  key: database
            - name: Gateway__ApiKeys__0
              valueFrom:
                secretKeyRef:
                  name: agentnet
                  key: api-key
            - name: ASPNETCORE_URLS
              value: https://*:8443
          ports:
            - name: https
              containerPort: 8443
            - name: nodes
              containerPort: 4053
          volumeMounts:
            - name: certificate
              mountPath: /certificate
              readOnly: true
      volumes:
        - name: certificate
          secret:
            secretName: agentnet-certificate
