apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: agentnet
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: agentnet
  minReplicas: 3
  maxReplicas: 10
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: Utilization
          averageUtilization: 70
  behavior:
    # A node that stops hands over its agents, so only one stops at a time.
    scaleDown:
      policies:
        - type: Pods
          value: 1
          periodSeconds: 60
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: agentnet
spec:
  maxUnavailable: 1
  # A pod that has stepped aside is unready, and must not keep its machine from being drained.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: agentnet
