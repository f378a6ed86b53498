# Use the same file on every node. Unchanged, it configures a single node that listens on loopback only.
# All settings are listed in /usr/share/doc/chatnode/docs/reference/configuration.md.
# Run `chatnode config` to print and validate the effective settings.
node_id: auto
data_dir: /var/lib/chatnode
storage:
  ballast_bytes: 268435456 # if the disk is too full for the node to start, delete /var/lib/chatnode/ballast
auth:
  secret_file: /etc/chatnode/auth.secret
cluster:
  join_token_file: /etc/chatnode/join.token
  # For a cluster, list every node, such as [chat1:7401, chat2:7401, chat3:7401], and uncomment listen and advertise.
  peers: [127.0.0.1:7401]

# {host} expands to the machine's host name without the domain.
#listen: {client: "0.0.0.0:7400", peer: "0.0.0.0:7401"}
#advertise: {client: "{host}.example.org:7400", peer: "{host}:7401"}

# A client port that is reachable from other machines requires TLS. Either configure a certificate:
#tls: {client_cert: /etc/chatnode/client.pem, client_key: /etc/chatnode/client.key}
# Or terminate TLS at a reverse proxy that reaches the nodes over a private network:
#insecure: true
#proxies: [10.0.0.0/8]

# Voice and video calls. Open this port to browsers for both UDP and TCP. Behind NAT, advertise the public address.
#calls: {listen: "0.0.0.0:7600", advertise: "{host}.example.org"}

# Email for password resets, invitations and notices of unread messages. Check it with `chatnode cluster test-email ADDRESS`.
#email:
#  smtp_url: smtp://USER@smtp.example.org:587
#  password_file: /etc/chatnode/smtp.password
#  from: Example Chat <chat@example.org>
#  public_url: https://chat.example.org
