apiVersion: v2
name: covey
description: A clustered MQTT broker whose sessions survive the loss of any node.
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: ">=1.20.0-0"
keywords:
  - mqtt
  - broker
  - iot
annotations:
  artifacthub.io/category: streaming-messaging
