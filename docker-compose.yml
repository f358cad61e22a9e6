# A demo cluster: three brokers behind HAProxy, with Prometheus and Grafana. See docs/guides/deploy/docker.md.
#
#   scripts/compose up                            builds Covey's image, and starts all services
#   COMPOSE_PROFILES= scripts/compose up          only the brokers, which need no other image
#
# Ports are published on 127.0.0.1 only, and clients need no credentials. On any other address, clients must
# authenticate as the user `covey`:
#
#   COVEY_PUBLISH=0.0.0.0 scripts/compose up
#   scripts/compose exec broker1 cat /run/covey/password       the password of `covey`, also valid on the management ports
#
# Works with docker compose 2 and docker-compose 1.29. The file .env sets the default of COMPOSE_PROFILES.

x-broker: &broker
  image: ${COVEY_IMAGE:-covey:0.6.0}
  # The default of authentication depends on the published address, which Compose 1.29 cannot express in a variable.
  entrypoint: [sh, -euc]
  command:
    - |
      case $$PUBLISH in
        127.* | ::1 | "[::1]") anonymous=true ;;
        *) anonymous=false ;;
      esac
      anonymous=$${ANONYMOUS:-$$anonymous}
      [ "$$anonymous" = true ] || USERS=$${USERS:-/run/covey/passwords}
      export COVEY_AUTH__ALLOW_ANONYMOUS="$$anonymous" COVEY_AUTH__PASSWORD_FILE="$$USERS"
      exec covey start --config /etc/covey/covey.yaml
  # Least privilege: a broker writes only to its volume and to /tmp.
  read_only: true
  tmpfs:
    - /tmp:exec # native libraries are unpacked here, and Docker's default is noexec
  cap_drop:
    - ALL
  security_opt:
    - no-new-privileges:true
  mem_limit: 1g
  restart: unless-stopped
  depends_on:
    secrets:
      condition: service_completed_successfully
  # On SIGTERM the node disconnects its clients gradually, and hands over its partitions. Equals COVEY_NODE_STOP_TIMEOUT.
  stop_grace_period: 5m

x-environment: &environment
  PUBLISH: ${COVEY_PUBLISH:-127.0.0.1}
  ANONYMOUS: ${COVEY_ANONYMOUS:-}
  USERS: ${COVEY_USERS:-}
  COVEY_MANAGEMENT__USERS_FILE: /run/covey/passwords
  COVEY_CLUSTER__SECRET_FILE: /run/covey/cluster
  COVEY_NODE_STOP_TIMEOUT: 5m
  COVEY_CLUSTER__ENABLED: "true"
  COVEY_CLUSTER__NAME: compose
  COVEY_CLUSTER__FORMAT_VERSION: ${COVEY_CLUSTER__FORMAT_VERSION:-auto} # see docs/guides/operate/upgrading.md
  COVEY_CLUSTER__MEMBERS: broker1.cluster:5701,broker2.cluster:5701,broker3.cluster:5701

services:
  # Generates the cluster secret, a user with a password, and the password of Grafana, on the first start only.
  secrets:
    image: ${COVEY_IMAGE:-covey:0.6.0}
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
        # Grafana runs as another user, and can read only this file.
        [ -s grafana ] || { random > grafana; chmod 644 grafana; }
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

  # The load balancer. It sends clients only to brokers that are ready.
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
      - ./deploy/prometheus/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./helm/covey/files/rules:/etc/prometheus/rules:ro
    restart: unless-stopped

  # Anonymous users can view the dashboard. The password of admin is in /run/covey/grafana.
  grafana:
    image: ${COVEY_GRAFANA_IMAGE:-grafana/grafana:11.6.0}
    profiles: [monitoring]
    environment:
      GF_SECURITY_ADMIN_PASSWORD__FILE: /run/covey/grafana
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
      - ./helm/covey/files/dashboards:/var/lib/grafana/dashboards:ro
      - secrets:/run/covey:ro
    depends_on:
      prometheus:
        condition: service_started
      secrets:
        condition: service_completed_successfully
    restart: unless-stopped

networks:
  clients:
  # The private cluster network. Use `docker network disconnect` on it to simulate a network partition.
  cluster:
    internal: true

volumes:
  secrets:
  data1:
  data2:
  data3:
