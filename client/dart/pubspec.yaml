name: chatnode
description: A client for chatnode, the self-hosted chat server, with live views, an offline outbox and failover.
version: 0.10.0-devel
publish_to: none

environment:
  sdk: ^3.12.0

# The package needs dart:io, which browsers lack.
platforms:
  android:
  ios:
  linux:
  macos:
  windows:
