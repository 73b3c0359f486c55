apiVersion: v2
name: nexus
description: A replicated, multi-tenant property-graph database
type: application
version: 0.1.0
# The default tag of the image. A release sets it with `helm package --app-version`.
appVersion: dev
# The sleep action of the preStop hook needs 1.30.
kubeVersion: ">=1.30.0-0"
keywords: [database, graph, cypher, raft]
