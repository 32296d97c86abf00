# Deploys your own program like ../production, with your image.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: agentnet
resources:
  - ../production
images:
  - name: registry.example.com/agentnet
    newName: registry.example.com/shop
    newTag: 1.0.0
patches:
  # Only the image of agentnet needs the argument `node`.
  - target:
      kind: Deployment
    patch: |
      - op: remove
        path: /spec/template/spec/containers/0/args
  # Your program names its defaults in code, which the variable would override.
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: agentnet
      spec:
        template:
          spec:
            containers:
              - name: agentnet
                env:
                  - name: AgentNet__Defaults
                    $patch: delete
