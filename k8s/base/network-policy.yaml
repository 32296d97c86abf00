# Only other nodes and labelled clients of Akka.Remote can connect to a node, and Prometheus to its metrics. Probes come from the machine itself, which is always allowed.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: agentnet
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/part-of: agentnet
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/part-of: agentnet
    - from:
        - podSelector:
            matchLabels:
              agentnet/client: "true"
      ports:
        - port: 4053
    - from:
        - namespaceSelector: {}
          podSelector:
            matchLabels:
              app.kubernetes.io/name: prometheus
      ports:
        - port: management
