services:
  shop:
    image: shop:${SHOP_VERSION:-1.0.0}
    environment:
      AgentNet__Database: Host=database;Username=postgres;Password=${DATABASE_PASSWORD:?}
      AgentNet__Defaults: "0.5"
      AgentNet__Discovery: store
      AgentNet__DataFolder: /tmp/agentnet
      Gateway__ApiKeys__0: ${AGENTNET_KEY:?}
      Gateway__BehindProxy: "true"
    deploy:
      replicas: 2
    restart: unless-stopped
    stop_grace_period: 70s
    depends_on: [database]

  database:
    image: postgres:18
    environment:
      POSTGRES_PASSWORD: ${DATABASE_PASSWORD:?}
    volumes: [database:/var/lib/postgresql]
    restart: unless-stopped

  proxy:
    image: caddy:2
    command: caddy reverse-proxy --from ${DOMAIN:-localhost} --to shop:8080
    ports: ["443:443"]
    volumes: [proxy:/data]
    restart: unless-stopped

volumes:
  database:
  proxy:
