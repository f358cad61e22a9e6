# The configuration of the three brokers. After editing the sink, run: docker-compose exec broker1 covey reload
sinks:
  readings:
    type: sql
    topics: plant/+/state
    url: jdbc:postgresql://postgres/plant
    user-name: plant # the password is in COVEY_SINKS__READINGS__PASSWORD
    statement: |
      INSERT INTO readings (time, device, seq, temp)
      VALUES (to_timestamp(${timestamp} / 1000.0), ${clientid}, ${payload.seq}, ${payload.temp})

# This file replaces the image's own, so it repeats those settings.
listeners:
  tcp:
    host: 0.0.0.0
    port: 1883
management:
  host: 0.0.0.0
  port: 8080
storage:
  directory: /data
