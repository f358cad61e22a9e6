# The configuration of a Covey node. As it is, programs on this machine may publish and subscribe, and no other machine can connect.
#
# covey check                 says what is in force, and where each value comes from
# systemctl restart covey     puts changes in force; covey reload or systemctl reload covey does for users, access rules and log.level
#
# docs/configuration.md has every key. Relative paths begin in the directory where the node runs, as a service in /var/lib/covey.

listeners:
  tcp:
    host: localhost               # 0.0.0.0: every address of this machine, for users with a password (below)
    port: 1883
#  secure:                        # with TLS; the node's user has to be able to read both files
#    type: tls
#    host: 0.0.0.0
#    port: 8883
#    certificate-file: /etc/covey/covey.crt
#    key-file: /etc/covey/covey.key

# Who may connect: those whom `covey passwd /etc/covey/passwords NAME` has written down.
#auth:
#  password-file: /etc/covey/passwords

# Who may publish and read what; docs/access-rules.md. Mosquitto's acl_file works as it is.
#access:
#  file: /etc/covey/acl

# Metrics, health and sessions are on port 8080, for this machine only. To let in Prometheus, and the dashboard
# users that `covey passwd /etc/covey/operators NAME` has created:
#management:
#  host: 0.0.0.0
#  users-file: /etc/covey/operators
#  trust-local: false             # otherwise a reverse proxy on this machine bypasses authentication

# One of several nodes; docs/membership.md. All name the same members and the same secret, and each its own address.
#cluster:
#  enabled: true
#  host: 192.0.2.1
#  members: 192.0.2.1:5701, 192.0.2.2:5701, 192.0.2.3:5701
#  secret: SECRET                 # `openssl rand -hex 32` makes a good one

# What an acknowledgement promises when the machine loses power; docs/guarantees.md.
#storage:
#  durability: fsync
