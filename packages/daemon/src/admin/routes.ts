/** Everything that the admin socket of a running cosigner answers. */

import { type HomeShares, homePaths } from '@quorumsign/home';
import { z } from 'zod';
import { askForBlock, type BlockDeps } from '../chain/block-question.js';
import type { Cosigner } from '../cosigner/cosigner-interface.js';
import { askForHeight, heightSchema } from '../history/questions.js';
import type { Reloader } from '../reload/reloader.js';
import { type ConsoleStatus, renderStatus } from '../status/status.js';
import type { AdminServerOptions } from './admin-server.js';
import { memberCommands } from './members.js';
import { pause } from './pause.js';
import { type ResumeDeps, resume } from './resume.js';

const generateSchema = z.strictObject({ chainId: z.string() });

export interface RouteDeps extends Omit<ResumeDeps, 'signal'> {
  readonly name: string;
  readonly home: string;
  readonly cosigner: Cosigner;
  readonly shares: HomeShares;
  readonly reloader: Reloader;
  readonly watch: BlockDeps['watch'] & ResumeDeps['watch'];
  status(): ConsoleStatus;
  /** Further commands, by path. */
  readonly more?: AdminServerOptions['commands'];
}

export function adminRoutes(deps: RouteDeps): Omit<AdminServerOptions, 'socketPath'> {
  const { name, cosigner, status } = deps;
  const paths = homePaths(deps.home);
  const members = memberCommands(name, paths.shares, cosigner, deps.shares.assertHasKey);
  return {
    // GET /status
    status,
    // POST /leader/transfer
    transferLeadership: (to) => cosigner.transferLeadership(to),
    // POST /config/reload
    reload: () => deps.reloader.reload(),
    // POST /state/allow-jump
    allowJump: (chainId, height) => cosigner.allowJump(chainId, height),
    commands: {
      ...deps.more,
      '/members/show': members.show,
      '/members/change': members.change,
      '/members/apply': members.apply,
      '/members/withdraw': members.withdraw,
      '/pause': (body) => pause(body, deps),
      '/resume': (body, gone, givenMs) => resume(body, { ...deps, signal: gone, givenMs }),
      '/history': async (body) => {
        const question = heightSchema.parse(body);
        const asked = askForBlock(question, deps);
        const missedAt = asked.then((found) => (found?.inclusion === 'missed' ? found.lastPrecommitAt : undefined));
        const [told, block] = await Promise.all([
          askForHeight(question, { name, directory: paths.history }, cosigner, missedAt),
          asked,
          missedAt,
        ]);
        return { told, block };
      },
      '/keys/generate': async (body) => {
        const publicKey = await cosigner.generateKey(generateSchema.parse(body).chainId);
        return { publicKey: Buffer.from(publicKey).toString('base64') };
      },
      '/config/loaded': async () => ({ ...deps.reloader.loaded(), keyIds: cosigner.epochStatus().sharedChainIds }),
      '/keys/home': async () => ({ homeKey: deps.shares.homeKey()?.recipient ?? null }),
      '/cluster': async () => {
        const answers = await deps.others();
        return { ...renderStatus(status()), others: answers };
      },
    },
  };
}
