# A three-node cluster on one machine, with a front-end at http://localhost:7400. See docs/operations/docker-and-kubernetes.md.
#
#   docker compose up --build --wait
#   docker compose exec node1 chatnode user add ann

name: chatnode

x-settings: &settings
  CHATNODE_AUTH_SECRET_FILE: /secrets/auth.secret
  CHATNODE_CLUSTER_PEERS: node1:7401,node2:7401,node3:7401
  CHATNODE_LISTEN_CLIENT: 0.0.0.0:7400
  CHATNODE_INSECURE: "true" # clients connect without TLS; the nodes still use mutual TLS

x-server: &server
  build: {context: ., target: server}
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  restart: unless-stopped
  stop_grace_period: 30s
  logging: {driver: local} # unlike the default driver, it rotates its files
  healthcheck:
    test: [CMD, chatnode, nodes] # `chatnode status` would fail in every container while one node is down
    interval: 10s
    timeout: 10s
    start_period: 2m

x-node: &node
  <<: *server
  command: [start]
  environment:
    <<: *settings
    CHATNODE_NODE_ID: auto # a node that has lost its volume replaces its predecessor
    CHATNODE_CLUSTER_JOIN_TOKEN_FILE: /secrets/join.token
    CHATNODE_LISTEN_PEER: 0.0.0.0:7401
    CHATNODE_ADVERTISE_CLIENT: "{host}:7400"
    CHATNODE_ADVERTISE_PEER: "{host}:7401"
  depends_on:
    secrets: {condition: service_completed_successfully}

x-setup: &setup
  build: {context: ., target: setup}
  read_only: true
  cap_drop: [ALL]
  volumes: ["secrets:/secrets"]

services:
  secrets:
    <<: *setup
    command: [secrets, /secrets]
    network_mode: none

  node1:
    <<: *node
    hostname: node1
    volumes: ["node1:/data", "secrets:/secrets:ro"]

  node2:
    <<: *node
    hostname: node2
    volumes: ["node2:/data", "secrets:/secrets:ro"]

  node3:
    <<: *node
    hostname: node3
    volumes: ["node3:/data", "secrets:/secrets:ro"]

  init:
    <<: *setup
    command: [init, /secrets]
    environment:
      CHATNODE_ADDR: http://node1:7400
      NO_PROXY: node1 # Docker passes its client's proxy settings to containers
    depends_on: [node1, node2, node3]

  # The front-end gives clients one address that works while any one node is down.
  frontend:
    <<: *server
    command: [frontend]
    environment:
      <<: *settings
      CHATNODE_ADVERTISE_CLIENT: localhost:${FRONTEND_PORT:-7400}
    ports: ["127.0.0.1:${FRONTEND_PORT:-7400}:7400"]
    volumes: ["frontend:/data", "secrets:/secrets:ro"]
    depends_on:
      init: {condition: service_completed_successfully} # `up --wait` fails if a service exits and no other service waits for that

  # `docker compose run --rm backup` takes a full backup. It asks a node, because the front-end stores no data.
  backup:
    profiles: [backup] # so that `up` does not start it
    image: ${COMPOSE_PROJECT_NAME}-node1 # an image of its own would miss upgrades, because `docker compose build` skips profiles
    pull_policy: never
    command: [backup, /backups, --keep, 14d]
    environment:
      CHATNODE_ADDR: http://node1:7400
      CHATNODE_AUTH_SECRET_FILE: /secrets/auth.secret
      NO_PROXY: node1,node2,node3
      TMPDIR: /data # a temporary volume, because a restore test may not fit in memory
    read_only: true
    cap_drop: [ALL]
    volumes:
      - secrets:/secrets:ro
      - type: bind # not a volume, which `down --volumes` would delete together with the data
        source: ${BACKUP_DIR:-/var/backups/chatnode-compose}
        target: /backups
        bind: {create_host_path: false}

volumes:
  secrets:
  node1:
  node2:
  node3:
  frontend:
