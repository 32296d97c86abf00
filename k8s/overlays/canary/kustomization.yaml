# Adds one pod with the next version of your program. It gets its share of the tasks from the other nodes, and no requests from the Service.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: agentnet
resources:
  - ../program
images:
  - name: registry.example.com/shop
    newTag: 1.1.0
patches:
  # All else is there already, and must stay when this overlay is deleted.
  - target:
      kind: (Namespace|ServiceAccount|Role|RoleBinding|Service|NetworkPolicy|HorizontalPodAutoscaler|PodDisruptionBudget|Cluster)
    patch: |
      $patch: delete
      apiVersion: v1
      kind: All
      metadata:
        name: all
  - target:
      kind: Deployment
    options:
      allowNameChange: true
    patch: |
      - op: replace
        path: /metadata/name
        value: agentnet-canary
      - op: replace
        path: /spec/selector/matchLabels/app.kubernetes.io~1name
        value: agentnet-canary
      - op: replace
        path: /spec/template/metadata/labels/app.kubernetes.io~1name
        value: agentnet-canary
