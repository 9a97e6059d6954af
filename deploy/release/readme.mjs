/** The README.txt of an archive. `node`: the version of the Node in it. */
export function readme({ name, version, commit, node, nodeOrigin }) {
  return `Quorumsign ${version}, commit ${commit.hash}
A threshold remote signer for Tendermint and CometBFT validators

This directory runs where it is. It has its own Node.js ${node}. So the machine needs nothing but a Linux with glibc and libatomic.
That Node is ${nodeOrigin}.

    bin/quorumsign --help

To install it for all users, unpack it in /opt as root. Then make two links:

    ln -sfn /opt/${name} /opt/quorumsign
    ln -sfn /opt/quorumsign/bin/quorumsign /usr/bin/quorumsign

monitoring/ has alert rules for Prometheus, and a dashboard for Grafana. The cosigners can also
notify you by themselves: docs/monitoring.md.

quorumsign.service is the unit for systemd. How to use it is in the repository:
docs/separate-administrators.md#the-service. quorumsign-relay.service is that of a relay:
docs/nodes.md#the-relay. LICENSE is the license of Quorumsign.
Those of the packages in program/node_modules are in their directories.
`;
}
