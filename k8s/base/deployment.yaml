apiVersion: apps/v1
kind: Deployment
metadata:
  name: agentnet
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: agentnet
  template:
    metadata:
      labels:
        app.kubernetes.io/name: agentnet
        app.kubernetes.io/part-of: agentnet
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8558"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: agentnet
      automountServiceAccountToken: false
      # 10 s before SIGTERM, and 65 s in which the node stops.
      terminationGracePeriodSeconds: 80
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: agentnet
          image: agentnet
          args: [node]
          # Services and proxies continue to send requests until they know that the pod stops. Needs Kubernetes 1.30.
          lifecycle:
            preStop:
              sleep:
                seconds: 10
          env:
            - name: AgentNet__Name
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: AgentNet__Defaults
              value: "0.5"
            - name: AgentNet__DataFolder
              value: /data
            - name: AgentNet__ManagementPort
              value: "8558"
          ports:
            - name: management
              containerPort: 8558
          startupProbe:
            httpGet:
              path: /health/live
              port: management
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /health/live
              port: management
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /health/ready
              port: management
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests:
              cpu: 250m
              memory: 512Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: data
          emptyDir: {}
        - name: tmp
          emptyDir: {}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: agentnet
