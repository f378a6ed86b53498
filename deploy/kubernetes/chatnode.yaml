node_id: auto
data_dir: /data/node
listen: {client: "0.0.0.0:7400", peer: "0.0.0.0:7401"}
advertise: {client: "{host}.chatnode-nodes:7400", peer: "{host}.chatnode-nodes:7401"}
cluster:
  peers: [chatnode-0.chatnode-nodes:7401, chatnode-1.chatnode-nodes:7401, chatnode-2.chatnode-nodes:7401]
  join_token_file: /run/secrets/chatnode/join.token
log: {format: json}

# The ingress terminates client TLS. Nodes still use mutual TLS with each other.
insecure: true
# The network of the ingress pods. If it is not set, sign-in rate limits treat all clients as one IP address.
#proxies: [10.0.0.0/8]

# Email for password resets, invitations and notices of unread messages. Check it with `chatnode cluster test-email ADDRESS`.
#email:
#  smtp_url: smtp://USER@smtp.example.org:587
#  password_file: /run/secrets/chatnode/smtp.password
#  from: Example Chat <chat@example.org>
#  public_url: https://chat.example.org
