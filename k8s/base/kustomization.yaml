apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - namespace.yaml
  - deployment.yaml
  - network-policy.yaml
images:
  - name: agentnet
    newTag: 0.5.0
