apiVersion: apps/v1
kind: Deployment
metadata:
  name: countdown
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: countdown
  template:
    metadata:
      # A worker is no node, so it lacks the label part-of, and the network policy admits it only to the API.
      labels:
        app.kubernetes.io/name: countdown
    spec:
      automountServiceAccountToken: false
      # A worker that stops finishes its running steps, so this must be longer than its longest step.
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
        runAsGroup: 65534
        fsGroup: 65534
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: countdown
          image: registry.example.com/countdown:1.0.0
          env:
            - name: AGENTNET_URL
              value: https://agentnet.agentnet.svc
            - name: AGENTNET_CA
              value: /certificate/ca.crt
            - name: AGENTNET_KEY
              valueFrom:
                secretKeyRef:
                  name: countdown
                  key: worker-key
          resources:
            requests:
              cpu: 100m
              memory: 64Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: certificate
              mountPath: /certificate
              readOnly: true
      volumes:
        - name: certificate
          secret:
            secretName: agentnet-certificate
            # The secret also contains the key of the nodes, whose holder may do everything.
            items:
              - key: ca.crt
                path: ca.crt
