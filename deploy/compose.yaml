# To look at Quorumsign on one machine: three cosigners, and a CometBFT node that they sign for.
# docs/install.md#containers has the commands, and says what is different for a real validator.
name: quorumsign

x-cosigner: &cosigner
  image: localhost/quorumsign:0.4.0
  build: { context: .., dockerfile: deploy/Dockerfile }
  # Only here all homes are in one volume. A real cosigner's container gets its own home and no other.
  volumes: [cluster:/cluster]
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges:true]
  # The key share is in the memory, so no core file.
  ulimits: { core: 0 }
  restart: unless-stopped

services:
  alpha: { <<: *cosigner, environment: { QUORUMSIGN_HOME: /cluster/homes/alpha } }
  beta: { <<: *cosigner, environment: { QUORUMSIGN_HOME: /cluster/homes/beta } }
  gamma: { <<: *cosigner, environment: { QUORUMSIGN_HOME: /cluster/homes/gamma } }

  node:
    image: &cometbft cometbft/cometbft:v0.38.25
    user: "10001:10001"
    entrypoint: [cometbft, start, --home, /node, --proxy_app, kvstore]
    command: [--priv_validator_laddr, "tcp://0.0.0.0:26659", --rpc.laddr, "tcp://0.0.0.0:26657"]
    volumes: [node:/node]
    ports: ["127.0.0.1:26657:26657"]
    # It waits 3 s for its signer, and then ends.
    restart: unless-stopped

  # Once, before all others: docker compose -f deploy/compose.yaml run --rm create
  create:
    <<: *cosigner
    profiles: [create]
    restart: "no"
    command:
      - cluster
      - create
      - --chain-id=compose-1
      - --threshold=2
      - --cosigner=alpha=alpha:7070
      - --cosigner=beta=beta:7070
      - --cosigner=gamma=gamma:7070
      - --node=tcp://node:26659
      - --key=/node/config/priv_validator_key.json
      - --state=/node/data/priv_validator_state.json
      - --plaintext-shares
      - --out=/cluster/homes
    volumes: [cluster:/cluster, node:/node]
    depends_on: { init: { condition: service_completed_successfully } }

  # Makes a chain with one validator. The others run as user 10001, so it gives them the volumes.
  init:
    image: *cometbft
    profiles: [create]
    user: root
    entrypoint: [sh, -ec]
    command:
      - |
        cometbft init --home /node
        sed -i 's/"chain_id": ".*"/"chain_id": "compose-1"/' /node/config/genesis.json
        chown -R 10001:10001 /node /cluster
    volumes: [cluster:/cluster, node:/node]

volumes:
  cluster:
  node:
