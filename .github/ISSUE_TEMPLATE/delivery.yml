name: Message delivery
description: Messages are lost, duplicated or reordered.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        Run `covey explain CLIENT-ID TOPIC` first; it often names the cause. `docs/concepts/guarantees.md` states what
        Covey promises: for example, QoS 0 messages may be lost, and QoS 1 messages may arrive twice.
        `docs/reference/limitations.md` lists the exceptions.

        Collect the output below **before you restart a node**, which resets its counters and client history. Keep the
        logs and data directories.

        **This issue is public.** The file of `covey bug-report` has no secrets or payloads, but contains client ids,
        user names, topics and addresses. Other output may contain payloads too. Remove what is confidential. Never
        attach a key, a token, a password file, an export, a backup file, a heap dump or a data directory.
  - type: dropdown
    id: symptom
    attributes:
      label: Symptom
      multiple: true
      options:
        - Lost
        - Duplicated
        - Reordered
    validations:
      required: true
  - type: textarea
    id: messages
    attributes:
      label: Which messages?
      description: >-
        Give the topic, the number of messages, and the time with its time zone. How did you detect the problem? Did
        the publisher receive PUBACK or PUBREC, and with which reason code? Can you reproduce it?
    validations:
      required: true
  - type: textarea
    id: clients
    attributes:
      label: Clients
      value: |
        Publisher
        - Library, its version, and MQTT version:
        - QoS and RETAIN:

        Subscriber
        - Library, its version, and MQTT version:
        - Topic Filter (with any `$share/` prefix) and QoS:
        - Clean Start or Clean Session, and Session Expiry Interval:
        - Session Present in the last CONNACK:

        Bridges, sinks or sources on the path:
    validations:
      required: true
  - type: textarea
    id: cluster
    attributes:
      label: Version and cluster
      value: |
        - Output of `covey --version`:
        - Installation, and number of nodes:
        - Restarts, upgrades, restores, network faults or full disks around that time:
    validations:
      required: true
  - type: textarea
    id: diagnosis
    attributes:
      label: Diagnosis
      description: >-
        The output of `covey explain CLIENT-ID TOPIC` and `covey client CLIENT-ID` for the subscriber.
        If they are on the path, add `covey groups`, `covey bridges`, `covey sinks` or `covey sources`.
      render: text
  - type: textarea
    id: trace
    attributes:
      label: Trace
      description: If the problem recurs, the output of `covey trace --topic FILTER` while it happens.
      render: text
  - type: textarea
    id: report
    attributes:
      label: Bug report file
      description: >-
        Run `covey bug-report` before you restart a node, and drag the ZIP file here. It has the versions, masked
        settings, findings, metrics, logs and thread dumps of all nodes. If it names a node that did not respond, repeat
        the command on that node. After a restart, also attach the logs from the time of the problem.
    validations:
      required: true
  - type: checkboxes
    id: secrets
    attributes:
      label: Secrets
      options:
        - label: I have removed passwords, tokens, keys and confidential data.
          required: true
