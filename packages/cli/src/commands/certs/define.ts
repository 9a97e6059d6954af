/** The flags of `quorumsign certs …`. */

import type { Command } from 'commander';
import type { CommandContext } from '../../context.js';
import { onDemand } from '../../on-demand.js';
import { type CommandMaker, listOption } from '../command-maker.js';
import { withVariable } from '../variables.js';

const { certsCheck } = onDemand(() => import('./check.js'));
const { certsIssue } = onDemand(() => import('./issue.js'));
const { certsNodeCa } = onDemand(() => import('./node-ca.js'));
const { certsRenew } = onDemand(() => import('./renew.js'));
const { certsShow } = onDemand(() => import('./show.js'));

export function addCerts(certs: Command, { verb, globals }: CommandMaker, context: CommandContext): void {
  verb(certs, 'node-ca', 'a new CA for nodes, and for what this signer shows them')
    .requiredOption('--out <dir>', 'where ca.pem and ca-key.pem are written')
    .option('--name <name>', 'goes into its subject; default "nodes"')
    .option('--years <years>', 'how long it is valid; default 10, at most 30')
    .action(async (flags: { out: string; name?: string; years?: string }, command: Command) =>
      certsNodeCa({ out: flags.out, name: flags.name, years: flags.years }, globals(command), context),
    );
  verb(certs, 'issue', 'a certificate and key for one side of a connection between node and signer')
    .option('--for <side>', 'signer: shown by cosigners; node: shown by a node')
    .option('--ca <dir>', 'directory of the CA, made with certs node-ca')
    .addOption(
      listOption(
        '--san <name>',
        'DNS:…, IP:…, URI:… or a bare host or address; for a signer all that nodes dial; repeatable',
      ),
    )
    .option('--out <dir>', 'where NAME.pem and NAME-key.pem are written')
    .option('--name <name>', 'of the files (default signer or node), and the common name (default the first --san)')
    .option('--days <days>', 'how long it is valid; default 730, at most 3650')
    .action(async (flags: IssueOptions, command: Command) => {
      const { ca, san, out, name, days } = flags;
      await certsIssue({ for: flags.for, ca, san, out, name, days }, globals(command), context);
    });
  verb(certs, 'renew', 'a new certificate and key for this cosigner towards the others')
    .option('--ca <dir>', "directory of the cluster's CA; default the ca/ beside the home")
    .option('--certificate <file>', 'away from the home: the old cert.pem, whose cosigner is renewed')
    .option('--out <dir>', 'away from the home: where cert.pem and key.pem are written')
    .option('--from <dir>', 'put cert.pem and key.pem, renewed elsewhere, into the home')
    .option('--days <days>', 'how long it is valid; default 730, at most 3650')
    .action(async (flags: RenewOptions, command: Command) => {
      const { ca, certificate, out, from, days } = flags;
      await certsRenew({ ca, certificate, out, from, days }, globals(command), context);
    });
  verb(certs, 'show', 'what certificate and key files contain, and how they belong together')
    .argument('[files...]', 'PEM; default those in tls/ of the home')
    .addOption(withVariable('--passphrase-file <file>', 'passphrase of a key'))
    .action(async (files: string[], flags: { passphraseFile?: string }, command: Command) =>
      certsShow(files, { passphraseFile: flags.passphraseFile }, globals(command), context),
    );
  verb(certs, 'check', 'would a node and this home accept each other')
    .argument('[file]', 'certificate of a node, with its intermediates')
    .option('--listen <url>', 'only this address of quorumsign.yaml; default every grpc:// one')
    .option('--key <file>', 'key of that certificate: does it fit')
    .addOption(withVariable('--passphrase-file <file>', 'passphrase of that key'))
    .option('--host <host>', 'would a node that dials this host (without a port) accept our certificate')
    .option('--root-ca <file>', 'root-ca-file of that node; default clientCa')
    .action(async (file: string | undefined, flags: CheckOptions, command: Command) => {
      const { listen, key, passphraseFile, host, rootCa } = flags;
      await certsCheck(file, { listen, key, passphraseFile, host, rootCa }, globals(command), context);
    });
}

interface IssueOptions {
  for?: string;
  ca?: string;
  san: string[];
  out?: string;
  name?: string;
  days?: string;
}

interface RenewOptions {
  ca?: string;
  certificate?: string;
  out?: string;
  from?: string;
  days?: string;
}

interface CheckOptions {
  listen?: string;
  key?: string;
  passphraseFile?: string;
  host?: string;
  rootCa?: string;
}
