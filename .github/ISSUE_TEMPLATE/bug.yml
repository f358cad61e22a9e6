name: Bug report
description: Covey crashes, rejects valid input, or does not behave as documented.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        Check `docs/reference/troubleshooting.md` first. For lost, duplicated or reordered messages, use the form
        "Message delivery". Report a vulnerability privately, as `SECURITY.md` describes.

        **This issue is public.** `covey check` and `covey configuration` mask passwords and tokens, but **not headers,
        bodies or the paths of URLs**. Logs and other output contain client ids, user names, topics and addresses.
        Remove what is confidential. Never attach a configuration or password file with its secrets, a key, a token, an
        export, a backup file, a heap dump or a data directory.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the exact error message, and the time with its time zone.
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: Steps to reproduce
      description: Commands or a short program. Name the client library, its version and the MQTT version.
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Covey version
      description: The output of `covey --version`. During an upgrade, give both versions.
    validations:
      required: true
  - type: textarea
    id: environment
    attributes:
      label: Environment
      value: |
        - Installation (Debian package, archive, container, Helm chart, embedded):
        - Number of nodes:
        - Memory, cores and volume per node:
        - Operating system and Java version:
        - Load balancer or proxy:
    validations:
      required: true
  - type: textarea
    id: status
    attributes:
      label: Status
      description: >-
        The output of `covey status`. For a node that is not ready, add `curl localhost:8080/health/ready`; for a
        client that cannot connect, `covey rejections CLIENT-ID`; for a stopped node with damaged data,
        `covey doctor --data DIR`; for a node that hangs, `jcmd PID Thread.print`.
      render: text
  - type: textarea
    id: configuration
    attributes:
      label: Configuration
      description: >-
        The output of `covey check`, run with the node's configuration file and environment, and any runtime overrides
        that `covey configuration` shows.
      render: text
  - type: textarea
    id: logs
    attributes:
      label: Logs
      description: >-
        The startup lines, and the minutes around the problem, from every node (`journalctl -u covey`, `docker logs`,
        or `kubectl logs`, with `--previous` after a restart). Attach long logs as files to the description.
      render: text
  - type: checkboxes
    id: secrets
    attributes:
      label: Secrets
      options:
        - label: I have removed passwords, tokens, keys and confidential data.
          required: true
