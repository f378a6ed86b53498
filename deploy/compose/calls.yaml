# Turns on voice and video calls, which the front-end hosts. See docs/operations/calls.md.
#
#   docker compose -f compose.yaml -f deploy/compose/calls.yaml up --build --wait
#
# CALLS_ADDRESS is the IPv4 address of this machine at which browsers send media. The port is published only there.

services:
  frontend:
    environment:
      CHATNODE_CALLS_LISTEN: 0.0.0.0:7600
      CHATNODE_CALLS_ADVERTISE: ${CALLS_ADDRESS:-127.0.0.1}:${CALLS_PORT:-7600}
    ports:
      - ${CALLS_ADDRESS:-127.0.0.1}:${CALLS_PORT:-7600}:7600/udp
      - ${CALLS_ADDRESS:-127.0.0.1}:${CALLS_PORT:-7600}:7600/tcp
