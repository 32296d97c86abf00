# Publishes the pages and the chat of your program. Apply it beside ../program.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: agentnet
resources:
  - ingress.yaml
