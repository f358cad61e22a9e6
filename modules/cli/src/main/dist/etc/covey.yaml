# The configuration of a Covey container. Every key: docs/configuration.md. Variables (COVEY_AUTH__PASSWORD_FILE and so on) are stronger than
# this file; a file mounted over it replaces it whole and then has to say these addresses itself.
#
# Nobody is let in by default, so the node does not start until one of these is said:
#   auth.password-file: a file that `covey passwd FILE USER` wrote, in the volume or in a directory that is mounted
#   auth.allow-anonymous: true, for a trial or behind something that asks for credentials
listeners:
  tcp:
    host: 0.0.0.0
    port: 1883
management:
  host: 0.0.0.0
  port: 8080
storage:
  directory: /data
