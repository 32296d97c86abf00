#!/bin/sh
# Replaces the instances of "shop" one by one. An old instance stops only when a new one is ready.
set -eu
instances() { docker compose ps --all --format '{{.Name}}' shop; }
is_ready() { docker compose exec -T proxy wget -q -T 5 -O /dev/null "http://$1:8080/health/ready" 2>/dev/null; }

for old in $(instances); do
  before=$(instances)
  docker compose --progress quiet up --detach --no-deps --no-recreate --scale shop=$(($(echo "$before" | wc -l) + 1)) shop
  new=$(instances | grep -vxF "$before")

  deadline=$(($(date +%s) + ${READY_SECONDS:-120}))
  until is_ready "$new"; do
    if [ "$(date +%s)" -ge "$deadline" ]; then
      docker logs --tail 20 "$new"
      docker rm --force "$new" >/dev/null
      echo "$new did not become ready, so $old keeps running." >&2
      exit 1
    fi
    sleep 1
  done

  docker stop "$old" >/dev/null
  docker rm "$old" >/dev/null
  echo "$new has replaced $old."
done
