name: Feature request
description: Propose a feature, or a change of behaviour.
labels: [enhancement]
body:
  - type: textarea
    id: problem
    attributes:
      label: What do you need to do?
      description: Describe the task, and what prevents it today. This issue is public, so leave out confidential data.
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: Proposal
      description: >-
        Show the setting, command or API that you would expect. If the MQTT specification or another broker has the
        feature, give its name there.
  - type: textarea
    id: workaround
    attributes:
      label: Current workaround
  - type: textarea
    id: deployment
    attributes:
      label: Deployment
      description: The Covey version, the numbers of nodes and clients, and the message rate.
