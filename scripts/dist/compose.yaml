# Three nodes on one machine, for trying Nexus: see docs/DEPLOYMENT_GUIDE.md. Clients connect without TLS, on the host's loopback.
name: nexus

x-container: &container
  build: {context: ../.., dockerfile: scripts/dist/Dockerfile}
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *container
  depends_on: {secrets: {condition: service_completed_successfully}}
  restart: on-failure
  stop_grace_period: 30s

x-settings: &settings
  NEXUS_DATA_DIR: /data
  NEXUS_HTTP_LISTEN: ":15474"
  NEXUS_HTTP_INSECURE: "true"
  NEXUS_RPC_LISTEN: ":15475"
  NEXUS_PEER_LISTEN: ":15476"
  NEXUS_GOSSIP_LISTEN: ":15477"
  NEXUS_CLUSTER_SECRETS_DIR: /secrets
  NEXUS_CLUSTER_BOOTSTRAP: "true"
  NEXUS_CLUSTER_PEERS: n1:15476,n2:15476,n3:15476
  NEXUS_MEMORY_BUDGET: 1GiB

services:
  # Creates the cluster's secrets at the first start. The volume is mounted at /data because the image's user owns that path.
  secrets:
    <<: *container
    command: [cluster, secrets, --data, /data]
    volumes: ["secrets:/data"]
  # The command line, as the operator.
  operator:
    <<: *container
    profiles: [tools]
    command: [cluster, status, --wait, 1m]
    environment: {NEXUS_ADDR: "http://n1:15474,http://n2:15474,http://n3:15474", NEXUS_KEY_FILE: /secrets/operator.key}
    volumes: ["secrets:/secrets:ro"]
  n1:
    <<: *node
    environment: {<<: *settings, NEXUS_NODE_NAME: n1, NEXUS_PEER_ADVERTISE: "n1:15476", NEXUS_BOLT_ADVERTISE: "127.0.0.1:15478"}
    ports: ["127.0.0.1:15474:15474", "127.0.0.1:15475:15475", "127.0.0.1:15478:15478"]
    volumes: ["n1:/data", "secrets:/secrets:ro"]
  n2:
    <<: *node
    environment: {<<: *settings, NEXUS_NODE_NAME: n2, NEXUS_PEER_ADVERTISE: "n2:15476", NEXUS_BOLT_ADVERTISE: "127.0.0.1:15488"}
    ports: ["127.0.0.1:15484:15474", "127.0.0.1:15485:15475", "127.0.0.1:15488:15478"]
    volumes: ["n2:/data", "secrets:/secrets:ro"]
  n3:
    <<: *node
    environment: {<<: *settings, NEXUS_NODE_NAME: n3, NEXUS_PEER_ADVERTISE: "n3:15476", NEXUS_BOLT_ADVERTISE: "127.0.0.1:15498"}
    ports: ["127.0.0.1:15494:15474", "127.0.0.1:15495:15475", "127.0.0.1:15498:15478"]
    volumes: ["n3:/data", "secrets:/secrets:ro"]

volumes:
  secrets:
  n1:
  n2:
  n3:
