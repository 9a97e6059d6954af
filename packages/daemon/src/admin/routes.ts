/** What a command can ask of a running cosigner. Release 0.4.0 uses these paths, so none may change. */

import { refused } from '@quorumsign/base';
import { type HomeShares, homePaths } from '@quorumsign/home';
import { z } from 'zod';
import type { Cosigner } from '../cosigner/cosigner-interface.js';
import { askForBlock, type BlockDeps } from '../explain/block-question.js';
import { askForHeight, heightSchema } from '../history/questions.js';
import type { Reloader } from '../reload/reloader.js';
import type { StatusJson } from '../status/status-schema.js';
import type { Route } from './admin-server.js';
import { memberCommands } from './members.js';
import { pause } from './pause.js';
import { type ResumeDeps, resume } from './resume.js';

const transferSchema = z.strictObject({ to: z.string().optional() });
const jumpSchema = z.object({ chainId: z.string(), height: z.string().regex(/^[0-9]{1,19}$/) });
const generateSchema = z.strictObject({ chainId: z.string() });

export interface RouteDeps extends Omit<ResumeDeps, 'signal'> {
  readonly name: string;
  readonly home: string;
  readonly cosigner: Cosigner;
  readonly shares: HomeShares;
  readonly reloader: Reloader;
  readonly watch: BlockDeps['watch'] & ResumeDeps['watch'];
  status(): StatusJson;
  /** Those of a key's rotation. */
  readonly rotation: Readonly<Record<string, Route>>;
  testReceivers(): Promise<unknown>;
  recordAct: Route;
}

export function adminRoutes(deps: RouteDeps): Record<string, Route> {
  const { name, cosigner, status } = deps;
  const paths = homePaths(deps.home);
  const members = memberCommands(name, paths.shares, cosigner, deps.shares.assertHasKey);
  return {
    ...deps.rotation,
    '/leader/transfer': async (body) => {
      const refusal = cosigner.transferLeadership(transferSchema.parse(body).to);
      if (refusal !== undefined) throw refused(refusal);
      return { begun: true };
    },
    '/config/reload': async () => ({ changes: await deps.reloader.reload() }),
    '/state/allow-jump': async (body) => {
      const { chainId, height } = jumpSchema.parse(body);
      await cosigner.allowJump(chainId, BigInt(height));
      return { allowed: true };
    },
    '/notify/test': async () => ({ receivers: await deps.testReceivers() }),
    '/acts': deps.recordAct,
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
      return { ...status(), others: answers };
    },
  };
}
