name: Bug report
description: Covey crashes, rejects valid input, or does not behave as documented.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        Check `docs/reference/troubleshooting.md` first. For lost, duplicated or reordered messages, use the form
        "Message delivery". Report a vulnerability privately, as `SECURITY.md` describes.

        **This issue is public.** The file of `covey bug-report` has no secrets or payloads. Like logs and other output,
        it contains client ids, user names, topics and addresses. Remove what is confidential. Never attach a
        configuration or password file with its secrets, a key, a token, an export, a backup file, a heap dump or a data
        directory.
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
    id: report
    attributes:
      label: Bug report file
      description: >-
        Run `covey bug-report` before you restart a node, and drag the ZIP file here. It has the versions, masked
        settings, findings, metrics, logs and thread dumps of all nodes. If it names a node that did not respond, repeat
        the command on that node. If no node starts, paste the output of `covey check` instead.
    validations:
      required: true
  - type: textarea
    id: logs
    attributes:
      label: Further output
      description: >-
        After a crash, the log of the previous process (`journalctl -u covey`, `docker logs`, or
        `kubectl logs --previous`). For a client that cannot connect, `covey rejections CLIENT-ID`; for a stopped node
        with damaged data, `covey doctor --data DIR`; for a node that responds to nothing, `jcmd PID Thread.print`.
      render: text
  - type: checkboxes
    id: secrets
    attributes:
      label: Secrets
      options:
        - label: I have removed passwords, tokens, keys and confidential data.
          required: true
