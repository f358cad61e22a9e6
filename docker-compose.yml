# Three brokers as a cluster, HAProxy in front of them, Prometheus and Grafana: to see a cluster, and to break it. README.md shows how.
#
#   docker-compose up -d                          everything
#   COMPOSE_PROFILES= docker-compose up -d        the brokers alone: needs no image but the one that scripts/image builds
#
# Everything is published on 127.0.0.1 only, and clients need no credentials there. To open it to your network, for users only:
#
#   COVEY_PUBLISH=0.0.0.0 COVEY_ANONYMOUS=false COVEY_USERS=/run/covey/passwords docker-compose up -d
#   docker-compose exec broker1 cat /run/covey/password        of the user `covey`, who may also ask the management ports
#
# Works with docker compose 2 and with docker-compose 1.29. The default of COMPOSE_PROFILES is in the file .env.

x-broker: &broker
  image: ${COVEY_IMAGE:-covey:latest}
  # What a broker may not do costs nothing to forbid: it writes to its volume and to /tmp only.
  read_only: true
  tmpfs:
    - /tmp
  cap_drop:
    - ALL
  security_opt:
    - no-new-privileges:true
  mem_limit: 1g
  restart: unless-stopped
  depends_on:
    secrets:
      condition: service_completed_successfully
  # SIGTERM lets clients go and hands the sessions over; that takes up to half a minute.
  stop_grace_period: 40s

x-environment: &environment
  COVEY_AUTH__ALLOW_ANONYMOUS: ${COVEY_ANONYMOUS:-true}
  COVEY_AUTH__PASSWORD_FILE: ${COVEY_USERS:-}
  COVEY_MANAGEMENT__USERS_FILE: /run/covey/passwords
  COVEY_MANAGEMENT__TRUST_LOCAL: "false"
  COVEY_CLUSTER__SECRET_FILE: /run/covey/cluster
  COVEY_CLUSTER__ENABLED: "true"
  COVEY_CLUSTER__NAME: compose
  COVEY_CLUSTER__MEMBERS: broker1.cluster:5701,broker2.cluster:5701,broker3.cluster:5701

services:
  # Makes what the brokers share, once: a secret that only they know, and a user with a password.
  secrets:
    image: ${COVEY_IMAGE:-covey:latest}
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    security_opt:
      - no-new-privileges:true
    network_mode: none
    entrypoint: [sh, -euc]
    command:
      - |
        umask 077
        random() { read -r drawn < /proc/sys/kernel/random/uuid; echo "$$drawn"; }
        [ -s cluster ] || random > cluster
        [ -s passwords ] || { random > password; covey passwd passwords covey --password-stdin < password; }
    volumes:
      - secrets:/data

  broker1:
    <<: *broker
    environment:
      <<: *environment
      COVEY_NODE__NAME: broker1
      COVEY_CLUSTER__HOST: broker1.cluster
    networks:
      clients:
      cluster:
        aliases: [broker1.cluster]
    ports:
      - "${COVEY_PUBLISH:-127.0.0.1}:${COVEY_BROKER1_PORT:-1884}:1883"
      - "${COVEY_PUBLISH:-127.0.0.1}:${COVEY_BROKER1_MANAGEMENT_PORT:-8081}:8080"
    volumes:
      - data1:/data
      - secrets:/run/covey:ro

  broker2:
    <<: *broker
    environment:
      <<: *environment
      COVEY_NODE__NAME: broker2
      COVEY_CLUSTER__HOST: broker2.cluster
    networks:
      clients:
      cluster:
        aliases: [broker2.cluster]
    ports:
      - "${COVEY_PUBLISH:-127.0.0.1}:${COVEY_BROKER2_PORT:-1885}:1883"
      - "${COVEY_PUBLISH:-127.0.0.1}:${COVEY_BROKER2_MANAGEMENT_PORT:-8082}:8080"
    volumes:
      - data2:/data
      - secrets:/run/covey:ro

  broker3:
    <<: *broker
    environment:
      <<: *environment
      COVEY_NODE__NAME: broker3
      COVEY_CLUSTER__HOST: broker3.cluster
    networks:
      clients:
      cluster:
        aliases: [broker3.cluster]
    ports:
      - "${COVEY_PUBLISH:-127.0.0.1}:${COVEY_BROKER3_PORT:-1886}:1883"
      - "${COVEY_PUBLISH:-127.0.0.1}:${COVEY_BROKER3_MANAGEMENT_PORT:-8083}:8080"
    volumes:
      - data3:/data
      - secrets:/run/covey:ro

  # One address for clients; only brokers that are ready get any.
  haproxy:
    image: ${COVEY_HAPROXY_IMAGE:-haproxy:2.8}
    profiles: [proxy]
    networks:
      - clients
    ports:
      - "${COVEY_PUBLISH:-127.0.0.1}:${COVEY_PORT:-1883}:1883"
      - "${COVEY_PUBLISH:-127.0.0.1}:${COVEY_HAPROXY_STATS_PORT:-8404}:8404"
    volumes:
      - ./deploy/haproxy/haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro
    depends_on: [broker1, broker2, broker3]
    restart: unless-stopped

  prometheus:
    image: ${COVEY_PROMETHEUS_IMAGE:-prom/prometheus:v2.53.4}
    profiles: [monitoring]
    networks:
      - clients
    ports:
      - "${COVEY_PUBLISH:-127.0.0.1}:${COVEY_PROMETHEUS_PORT:-9090}:9090"
    volumes:
      - ./deploy/prometheus:/etc/prometheus:ro
    restart: unless-stopped

  # Whoever reaches it may look at the dashboard; only the user admin may change it (password: admin, until it is changed).
  grafana:
    image: ${COVEY_GRAFANA_IMAGE:-grafana/grafana:11.6.0}
    profiles: [monitoring]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
    networks:
      - clients
    ports:
      - "${COVEY_PUBLISH:-127.0.0.1}:${COVEY_GRAFANA_PORT:-3000}:3000"
    volumes:
      - ./deploy/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./deploy/grafana/dashboards:/var/lib/grafana/dashboards:ro
    depends_on: [prometheus]
    restart: unless-stopped

networks:
  clients:
  # The brokers' own network; nothing else is on it, and `docker network disconnect` shows what a cut does.
  cluster:
    internal: true

volumes:
  secrets:
  data1:
  data2:
  data3:
