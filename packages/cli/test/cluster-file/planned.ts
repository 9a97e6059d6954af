/** Machines that are only data, for the planner. */

import type { Settings, Wanted } from '../../src/cluster-file/file/schema.js';
import { plan } from '../../src/cluster-file/plan/plan.js';
import { emptySettings, firstEpoch } from '../../src/cluster-file/plan/settings.js';
import type { Plan, Seen } from '../../src/cluster-file/plan/types.js';

export const BACKUP_KEY = 'age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p';
export const NAMES = ['alpha', 'beta', 'gamma'];
export const CA = '-----BEGIN CERTIFICATE-----a-----END CERTIFICATE-----';
export const KEY = { keyId: 'main-1', address: 'A'.repeat(40), dealing: 'first' };
export const MAIN = { chainId: 'main-1', keyFile: 'main.json', rpc: 'none' } as const;
export const entryOf = (name: string) => ({ name, ssh: name, address: `${name}.example:7070` });
export const WANTED: Wanted = {
  cluster: 'lab',
  threshold: 2,
  cosigners: NAMES.map(entryOf),
  chains: [MAIN],
  offline: 'offline',
  pin: { file: 'lab.ca.pem', ca: CA },
  backups: 'backups',
  caKey: { file: 'offline/ca/ca-key.pem', isSealed: true },
  unusable: [],
  addresses: new Map([
    ['main-1', KEY.address],
    ['side-1', 'B'.repeat(40)],
  ]),
  backupKeys: [],
  fetched: [],
};
export const EPOCH = firstEpoch(WANTED);
export const SIDE = { chains: [MAIN, { chainId: 'side-1', keyFile: 'side.json', rpc: 'none' as const }] };
export const STOPPED = { status: undefined };
export const EMPTY = { ...STOPPED, hasStore: false, hasShares: false, epoch: undefined, settings: undefined, keys: [] };
export type Status = NonNullable<Seen['status']>;

export function status(cosigner: string, more: Partial<Status> = {}): { status: Status } {
  const own = (name: string) => ({
    ...{ cluster: 'lab', cosigner: name, version: '1.0.0', ready: true, role: 'follower', epoch: 1 },
    threshold: 2,
    peers: NAMES.filter((each) => each !== name).map((each) => ({ name: each, connected: true })),
    chains: [{ chainId: 'main-1', address: KEY.address }],
    signers: { healthy: [...NAMES], groups: [{ members: [...NAMES], chainIds: ['main-1'] }] },
  });
  return { status: { ...own(cosigner), others: NAMES.map((name) => ({ name, status: own(name) })), ...more } };
}

export function listing(name: string, ...chains: Settings['chains']): { settings: Settings } {
  return { settings: { ...emptySettings(WANTED, entryOf(name), EPOCH), keys: { backup: [BACKUP_KEY] }, chains } };
}

export function machine(name: string, seconds = 0): Seen {
  return {
    ...{ name, entry: entryOf(name), ca: CA, epoch: EPOCH, keys: [KEY], held: [], formerMembers: [], proposals: [] },
    ...{ isRead: true, hasStore: true, hasShares: true, isEncrypted: true },
    probe: { id: name, linked: '', seconds, has: { program: true, release: true, user: true, files: true } },
    ...listing(name, { chainId: 'main-1' }),
    ...status(name),
  };
}

export function planned(
  machines: Record<string, Partial<Seen>>,
  file: Partial<Wanted> = {},
  only: string[] = [],
  renew: string[] = [],
): Plan {
  const wanted = { ...WANTED, ...file };
  const seen = wanted.cosigners.map(({ name }) => ({ ...machine(name), ...machines[name] }));
  return plan(wanted, { seen, away: [], unreadable: [] }, { nowMs: 0, only, renew });
}

export const allKinds = ({ steps }: Plan) => steps.map(({ kind }) => kind);
/** Without the backups, which follow every change. */
export const kinds = (found: Plan) => allKinds(found).filter((kind) => kind !== 'wait' && kind !== 'backup');
export const written = ({ steps }: Plan) =>
  steps.flatMap((step) => ('settings' in step ? [step.settings.chains] : []))[0];
export const refusal = ({ refusals, steps }: Plan) => (steps.length === 0 ? refusals.join() : 'it has steps');
