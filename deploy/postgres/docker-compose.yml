# Adds PostgreSQL to the demo cluster, and a sink that stores sensor JSON in it. See docs/start/sink-tutorial.md.
# Run it from the root of the repository, to which the paths below are relative:
#
#   export COMPOSE_FILE=docker-compose.yml:deploy/postgres/docker-compose.yml
#   scripts/compose up

x-broker: &broker
  environment:
    COVEY_SINKS__READINGS__PASSWORD: ${COVEY_POSTGRES_PASSWORD:-plant}
  volumes:
    - ./deploy/postgres/covey:/etc/covey:ro

services:
  broker1: *broker
  broker2: *broker
  broker3: *broker

  # Only the brokers can reach the database: it publishes no port.
  postgres:
    image: ${COVEY_POSTGRES_IMAGE:-postgres:17}
    environment:
      POSTGRES_USER: plant
      POSTGRES_PASSWORD: ${COVEY_POSTGRES_PASSWORD:-plant}
    networks:
      - clients
    volumes:
      - ./deploy/postgres/initdb:/docker-entrypoint-initdb.d:ro
      - postgres:/var/lib/postgresql/data
    stop_signal: SIGINT # a fast shutdown, which does not wait for the connections of the sink
    restart: unless-stopped

volumes:
  postgres:
