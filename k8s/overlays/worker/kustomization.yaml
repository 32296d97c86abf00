# Deploys a worker in any language, with as many pods as its tasks need. ../production or ../program has deployed the nodes.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: agentnet
resources:
  - deployment.yaml
  - scaled-object.yaml
