# Three nodes on one machine, for trying Nexus: see docs/PACKAGES.md. Clients connect without TLS, on the host's loopback.
name: nexus

x-container: &container
  build: {context: ../.., dockerfile: scripts/dist/Dockerfile}
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *container
  command: [serve, --config, /data/nexus.toml, --http.insecure=true, --http.tls_cert_file=, --http.tls_key_file=, --memory.budget=1GiB]
  restart: on-failure
  stop_grace_period: 30s

services:
  # The command line, as the operator. Without a command it makes the cluster's files. Each node sees only its own folder.
  operator:
    <<: *container
    profiles: [tools]
    entrypoint: [/usr/bin/nexus, --key-file, /data/operator.key]
    command: [cluster, init, --data, /data, --node, "n1=172.28.154.11:15476", --node, "n2=172.28.154.12:15476", --node, "n3=172.28.154.13:15476"]
    environment: {NEXUS_ADDR: "172.28.154.11:15474,172.28.154.12:15474,172.28.154.13:15474"}
    volumes: ["cluster:/data"]
  n1:
    <<: *node
    environment: {NEXUS_RPC_LISTEN: "172.28.154.11:15475", NEXUS_BOLT_ADVERTISE: "127.0.0.1:15478"}
    networks: {default: {ipv4_address: 172.28.154.11}}
    ports: ["127.0.0.1:15474:15474", "127.0.0.1:15475:15475", "127.0.0.1:15478:15478"]
    volumes: [{type: volume, source: cluster, target: /data, volume: {subpath: n1}}]
  n2:
    <<: *node
    environment: {NEXUS_RPC_LISTEN: "172.28.154.12:15475", NEXUS_BOLT_ADVERTISE: "127.0.0.1:15488"}
    networks: {default: {ipv4_address: 172.28.154.12}}
    ports: ["127.0.0.1:15484:15474", "127.0.0.1:15485:15475", "127.0.0.1:15488:15478"]
    volumes: [{type: volume, source: cluster, target: /data, volume: {subpath: n2}}]
  n3:
    <<: *node
    environment: {NEXUS_RPC_LISTEN: "172.28.154.13:15475", NEXUS_BOLT_ADVERTISE: "127.0.0.1:15498"}
    networks: {default: {ipv4_address: 172.28.154.13}}
    ports: ["127.0.0.1:15494:15474", "127.0.0.1:15495:15475", "127.0.0.1:15498:15478"]
    volumes: [{type: volume, source: cluster, target: /data, volume: {subpath: n3}}]

networks:
  default:
    ipam: {config: [{subnet: 172.28.154.0/24}]}

volumes:
  cluster:
