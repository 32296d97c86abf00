apiVersion: apps/v1
kind: Deployment
metadata:
  name: agentnet
spec:
  replicas: 1
  # Two pods must not use the same volume.
  strategy:
    type: Recreate
  template:
    spec:
      containers:
        - name: agentnet
          env:
            # Only `kubectl port-forward` can reach this address, so no key is needed.
            - name: ASPNETCORE_URLS
              value: http://localhost:8080
            - name: Gateway__AllowWithoutKeys
              value: "true"
      volumes:
        - name: data
          emptyDir: null
          persistentVolumeClaim:
            claimName: agentnet
