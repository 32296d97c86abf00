apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: agentnet
  annotations:
    # The pods serve HTTPS with a certificate of the nodes' authority.
    nginx.ingress.kubernetes.io/backend-protocol: HTTPS
    nginx.ingress.kubernetes.io/proxy-ssl-secret: agentnet/agentnet-authority
    nginx.ingress.kubernetes.io/proxy-ssl-verify: "on"
    nginx.ingress.kubernetes.io/proxy-ssl-name: agentnet.agentnet.svc
    # An answer is passed on word by word. A stream is silent for 15 s at most, but a request with ?wait= may be for minutes.
    nginx.ingress.kubernetes.io/proxy-buffering: "off"
    nginx.ingress.kubernetes.io/proxy-read-timeout: "600"
    # The node's own limit for a request with files.
    nginx.ingress.kubernetes.io/proxy-body-size: 64m
    # Only the pages of Blazor, such as the dashboard, need to stay with one pod.
    nginx.ingress.kubernetes.io/affinity: cookie
spec:
  ingressClassName: nginx
  tls:
    - hosts: [shop.example.com]
      secretName: shop-certificate
  rules:
    - host: shop.example.com
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: agentnet
                port:
                  name: https
