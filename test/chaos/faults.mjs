// What can happen to cosigners on this machine, and to their nodes. Each fault has `strike` and, if
// something has to be undone, `heal`. `needs`: `links`, a network that can be disturbed; `build`,
// the test build. `ends`: it leaves the cosigner ended. `isSudden`: it takes effect at the moment
// of the strike, so a recovery can be timed from there. `prepare`: slow work before any cluster
// runs; it returns the reason if the fault cannot be made here.

import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { refreshShares } from '../support/members.mjs';
import { sleep } from '../support/patience.mjs';
import { buildRelease, OLDEST_PEER } from '../support/releases.mjs';
import { blockOf } from '../support/validator.mjs';

const RESTARTS = 5;
/** So that a whole chain could not have made these blocks since it began. */
const ABSURD = 1_000_000_000_000n;
/** Where the first batch of a segment begins, bytes. */
const FIRST_BATCH = 4096;
const PACKETS_LOST = 0.02;
const HOUR_MS = 3_600_000;
/** A certificate of `cluster create` is valid for two years. */
const EXPIRED_MS = 3 * 365 * 24 * HOUR_MS;
const LAG_HEIGHTS = 10;
const STALL_MS = 120;
const STALLS_MAX = 50;

const previousRelease = () => buildRelease(OLDEST_PEER);
const each = (act) => (machines, names) => Promise.all(names.map((name) => act(machines, name)));
const signal = (what) => each(async ({ cluster }, name) => cluster.processes.get(name)?.kill(what));
const kill = each(({ cluster }, name) => cluster.kill(name));
const restart = each(async ({ cluster }, name) => {
  await cluster.kill(name);
  cluster.start(name);
});
/** What the test build does from now on. */
const control = (setting) => each(async (machines, name) => machines.control(name, setting));
/** The same for what is read only at the start of a process. */
const patched = (patch, untilNoticed) => ({
  needs: 'build',
  strike: each(async (machines, name) => {
    const { cluster } = machines;
    const before = others(machines, name).map((other) => ({ other, length: cluster.log(other).length }));
    machines.control(name, { patches: [patch] });
    await restart(machines, [name]);
    const isLogged = (pattern) => before.some(({ other, length }) => pattern.test(cluster.log(other).slice(length)));
    await untilNoticed(machines, name, isLogged);
  }),
  heal: each(async (machines, name) => {
    machines.control(name, {});
    await restart(machines, [name]);
  }),
});
const disk = (setting) => ({ needs: 'build', strike: control(setting), heal: control({}) });
/** The cosigner must end at its next write. */
const brokenDisk = (setting) => ({
  needs: 'build',
  ends: true,
  strike: each(async (machines, name) => {
    const { cluster } = machines;
    machines.control(name, setting);
    await cluster.until(async () => !cluster.processes.has(name), `${name} to end at a failed write`);
  }),
  heal: control({}),
});
const network = (strike) => ({ needs: 'links', isSudden: true, strike, heal: async ({ links }) => links.release() });
const others = ({ cluster }, name) => cluster.names.filter((other) => other !== name);
/** The store is changed while the cosigner is down. It must refuse to start, and is replaced. */
const store = (change) => ({
  strike: each(async (machines, name) => {
    await change(machines, name);
    await machines.mustStayOut(name);
  }),
  heal: each((machines, name) => machines.replace(name)),
});

export const FAULTS = {
  none: { async strike() {} },
  kill: { ends: true, isSudden: true, strike: kill },
  hang: { isSudden: true, strike: signal('SIGSTOP'), heal: signal('SIGCONT') },
  'restart-loop': {
    async strike(machines, names) {
      for (let left = RESTARTS; left > 0; left--) {
        await restart(machines, names);
        await machines.cluster.untilReady(...names);
      }
    },
  },

  'cut-off': network(
    each(async (machines, name) => {
      for (const other of others(machines, name)) {
        machines.links.hold(name, other);
        machines.links.hold(other, name);
      }
    }),
  ),
  deaf: network(
    each(async (machines, name) => {
      for (const other of others(machines, name)) machines.links.hold(other, name);
    }),
  ),
  mute: network(
    each(async (machines, name) => {
      for (const other of others(machines, name)) machines.links.hold(name, other);
    }),
  ),
  'cut-one': network(
    each(async (machines, name) => {
      const followers = others(machines, name);
      const other = followers[Math.floor(machines.random() * followers.length)];
      machines.links.hold(name, other);
      machines.links.hold(other, name);
    }),
  ),
  reset: network(async ({ links }) => links.reset()),
  loss: network(async ({ links }) => {
    links.loss = PACKETS_LOST;
  }),

  'disk-full': brokenDisk({ writeError: 'ENOSPC' }),
  'disk-read-only': brokenDisk({ writeError: 'EROFS' }),
  'disk-fails': brokenDisk({ writeError: 'EIO' }),
  'disk-slow': disk({ writeMs: 300 }),
  'write-torn': brokenDisk({ tears: true }),
  clock: disk({ clockMs: HOUR_MS }),
  lies: patched('wrong-shares', async (machines, name, isLogged) => {
    await machines.cluster.untilReady(name);
    for (let left = STALLS_MAX; !isLogged(new RegExp(`"culprits":\\["${name}"\\]`)); left--) {
      if (left === 0) throw new Error(`expected ${name} to be named as a liar, it was not`);
      // A leader asks the liar only when others are slow.
      const leader = await machines.leader();
      if (leader === name) await restart(machines, [name]);
      const honest = others(machines, name).filter((other) => other !== leader);
      await signal('SIGSTOP')(machines, honest);
      await sleep(STALL_MS);
      await signal('SIGCONT')(machines, honest);
      await machines.votes(10);
    }
  }),
  'older-version': {
    prepare: () => previousRelease().reason,
    strike: each(async (machines, name) => {
      const { cluster } = machines;
      machines.programsBefore.set(name, cluster.programs.get(name));
      cluster.programs.set(name, [previousRelease().program]);
      await restart(machines, [name]);
      await cluster.untilReady(name);
    }),
    heal: each(async (machines, name) => {
      machines.cluster.programs.set(name, machines.programsBefore.get(name));
      await restart(machines, [name]);
    }),
  },

  'store-damaged': store(async ({ cluster }, name) => {
    await cluster.kill(name);
    const folder = join(cluster.home(name), 'store');
    const [segment] = readdirSync(folder)
      .filter((file) => file.startsWith('segment-'))
      .sort();
    const bytes = readFileSync(join(folder, segment));
    // In the first batch. Others follow, so this is no unfinished write.
    bytes[FIRST_BATCH + 40] ^= 1;
    writeFileSync(join(folder, segment), bytes);
  }),
  'store-restored': store(async (machines, name) => {
    const { cluster } = machines;
    const folder = join(cluster.home(name), 'store');
    const image = join(cluster.directory, `${name}.image`);
    await cluster.kill(name);
    cpSync(folder, image, { recursive: true });
    cluster.start(name);
    await cluster.untilReady(name);
    await machines.votes(20);
    await cluster.kill(name);
    rmSync(folder, { recursive: true });
    cpSync(image, folder, { recursive: true });
    rmSync(image, { recursive: true });
  }),
  'store-deleted': store(async ({ cluster }, name) => {
    rmSync(join(cluster.home(name), 'store'), { recursive: true });
    await cluster.until(async () => !cluster.processes.has(name), `${name} to end without its store`);
  }),
  'home-cloned': {
    strike: each((machines, name) => machines.clone(name)),
    heal: each(async (machines, name) => {
      await machines.endClone(name);
      await machines.votes(20);
      // Either of the two may be the one that the others refuse now.
      if (await machines.isOut(name)) await machines.replace(name);
    }),
  },

  disagree: {
    async strike({ asker }) {
      asker.disagrees = true;
    },
    async heal({ asker }) {
      asker.disagrees = false;
    },
  },
  'absurd-height': {
    async strike({ asker }) {
      const { kind } = await asker.validator.voteAt(1, 'prevote', ABSURD, blockOf('absurd'));
      if (kind === 'signed') throw new Error(`expected height ${ABSURD} to be refused, it was signed`);
    },
  },
  lag: {
    async strike(machines) {
      const { validator, height: first } = machines.asker;
      await machines.votes(2 * LAG_HEIGHTS);
      // The judge has the votes of these heights, so it sees any that is signed again.
      for (let height = first; height < first + BigInt(LAG_HEIGHTS); height++) {
        await validator.voteAt(1, 'precommit', height, blockOf(`late ${height}`));
        await machines.votes(2);
      }
    },
  },
  flood: {
    async strike({ asker }) {
      asker.startFlood();
    },
    async heal({ asker }) {
      await asker.endFlood();
    },
  },
  'node-restarts': {
    async strike({ asker }) {
      await asker.restartSentry();
    },
  },

  certificate: {
    strike: each(async ({ cluster }, name) => {
      await cluster.must(name, 'certs', 'renew', '--ca', join(cluster.out, 'ca'));
      await cluster.must(name, 'config', 'reload');
    }),
  },
  expired: {
    needs: 'build',
    ends: true,
    strike: each(async (machines, name) => {
      const { cluster } = machines;
      await cluster.kill(name);
      machines.control(name, { clockMs: EXPIRED_MS });
      const child = cluster.start(name);
      await cluster.until(async () => child.ended !== undefined, `${name} to refuse its expired certificate`);
      const last = cluster.log(name).trimEnd().split('\n').at(-1);
      if (!/expired/i.test(last)) throw new Error(`expected ${name} to name its expired certificate, found: ${last}`);
    }),
    heal: control({}),
  },
  refresh: {
    async strike({ cluster }) {
      await refreshShares(cluster);
    },
  },
  'killed-at-refresh': {
    async strike(machines, names) {
      await refreshShares(machines.cluster, async () => {
        await sleep(machines.random() * 300);
        await restart(machines, names);
      });
    },
  },
};
