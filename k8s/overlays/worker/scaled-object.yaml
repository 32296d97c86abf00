# Starts a pod for every five tasks, waiting and running.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: countdown
spec:
  scaleTargetRef:
    name: countdown
  # Tasks are accepted only for a capability that some worker offers, so one pod stays.
  minReplicaCount: 1
  maxReplicaCount: 10
  triggers:
    - type: metrics-api
      metadata:
        url: https://agentnet.agentnet.svc/v1/load?agent=countdown
        valueLocation: tasks
        targetValue: "5"
        authMode: tls,bearer
      authenticationRef:
        name: countdown
---
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata:
  name: countdown
spec:
  secretTargetRef:
    - parameter: token
      name: keda
      key: keda-key
    # KEDA accepts an authority only together with a certificate of its own. Nodes give that one no rights.
    - parameter: ca
      name: agentnet-certificate
      key: ca.crt
    - parameter: cert
      name: keda
      key: keda.crt
    - parameter: key
      name: keda
      key: keda.pem
