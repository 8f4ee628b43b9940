apiVersion: v2
name: registrar
description: A Confluent-compatible schema registry over a volume or a DynamoDB table
type: application
version: 0.14.0
appVersion: "0.14.0"
kubeVersion: ">=1.25.0-0"
