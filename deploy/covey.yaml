# The configuration of a Covey node. By default, local clients can publish and subscribe, and remote clients cannot
# connect.
#
#   covey check                 prints the effective configuration and the source of each value
#   systemctl restart covey     applies all changes
#   systemctl reload covey      applies changes to users, ACL rules and log.level without a restart
#
# docs/reference/configuration.md lists all keys. Relative paths are resolved against the working directory, which is
# /var/lib/covey for the service.

listeners:
  tcp:
    host: localhost               # 0.0.0.0 listens on all interfaces; set up authentication first (below)
    port: 1883
#  secure:                        # TLS; the node's user must be able to read both files
#    type: tls
#    host: 0.0.0.0
#    port: 8883
#    certificate-file: /etc/covey/covey.crt
#    key-file: /etc/covey/covey.key

# Authentication (docs/guides/secure/authentication.md). To keep users in this file, add them with
# `covey passwd /etc/covey/passwords NAME`. For `covey users add NAME`, set auth.allow-anonymous to false instead.
#auth:
#  password-file: /etc/covey/passwords

# Authorization (docs/guides/secure/authorization.md). A Mosquitto acl_file works unchanged.
#access:
#  file: /etc/covey/acl

# Metrics, health checks and the dashboard are on localhost:8080. To allow remote access for Prometheus and for
# users created with `covey passwd /etc/covey/operators NAME`:
#management:
#  host: 0.0.0.0
#  users-file: /etc/covey/operators

# Clustering (docs/guides/deploy/clustering.md). Use the same members and secret on all nodes, and each node's own host.
#cluster:
#  enabled: true
#  host: 192.0.2.1
#  members: 192.0.2.1:5701, 192.0.2.2:5701, 192.0.2.3:5701
#  secret: SECRET                 # generate one with `openssl rand -hex 32`

# On an SD card, os writes less, but a power failure can then lose the last messages (docs/concepts/guarantees.md).
#storage:
#  durability: os
