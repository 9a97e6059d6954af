/** The machine's side of a request. It calls what the command line calls, and gives the answer back as data. */

import { asFile, type CheckedOperation, type CheckedRequest, type Reply } from '@quorumsign/daemon/channel';
import type { CommandAnswer, CommandContext, GlobalOptions } from '../../context.js';
import { exitCodeOf, refusalOf } from '../../errors.js';
import { EXIT_OK } from '../../exit-code.js';
import { onDemand } from '../../on-demand.js';

const { doPart } = onDemand(() => import('@quorumsign/daemon/apply'));
const { configReload, leaderShow, leaderTransfer, status } = onDemand(() => import('../admin.js'));
const { backupCreate } = onDemand(() => import('../backup/create.js'));
const { certsShow } = onDemand(() => import('../certs/show.js'));
const { configCheck } = onDemand(() => import('../config-check.js'));
const { doctor } = onDemand(() => import('../doctor.js'));
const { auditVerify, explain, history } = onDemand(() => import('../history.js'));
const { keysAddSeed } = onDemand(() => import('../keys/add-seed.js'));
const { keysGenerate } = onDemand(() => import('../keys/generate.js'));
const { keysNext, keysRemove, keysSwitch } = onDemand(() => import('../keys/rotation.js'));
const { keysPubkey, keysShow } = onDemand(() => import('../keys/show.js'));
const { keysRefresh, membersApply, membersChange, membersShow, membersWithdraw } = onDemand(
  () => import('../members/ask.js'),
);
const { notifyTest } = onDemand(() => import('../notify-test.js'));
const { pause } = onDemand(() => import('../pause.js'));
const { recover } = onDemand(() => import('../recover/recover.js'));
const { resume } = onDemand(() => import('../resume.js'));
const { stateAllowJump } = onDemand(() => import('../state-overrides.js'));
const { stateReset } = onDemand(() => import('../state-reset.js'));
const { stateShow } = onDemand(() => import('../state-show.js'));

type Name = CheckedOperation['do'];
type Handler<Of extends Name = Name> = (
  operation: Extract<CheckedOperation, { do: Of }>,
  options: GlobalOptions,
  context: CommandContext,
) => Promise<void>;

const HANDLERS: { readonly [Of in Name]: Handler<Of> } = {
  status: ({ chain }, ...rest) => status({ chain, watch: false }, ...rest),
  doctor: (_, ...rest) => doctor(...rest),
  explain: ({ height, chain }, ...rest) => explain(height, { chain }, ...rest),
  history: ({ since }, ...rest) => history({ since, follow: false }, ...rest),
  'audit verify': (_, ...rest) => auditVerify(...rest),
  'backup create': (_, ...rest) => backupCreate({}, ...rest),
  'certs show': (_, ...rest) => certsShow([], { passphraseFile: undefined }, ...rest),
  'config check': (_, ...rest) => configCheck(...rest),
  'config reload': (_, ...rest) => configReload(...rest),
  'leader show': (_, ...rest) => leaderShow(...rest),
  'leader transfer': ({ name }, ...rest) => leaderTransfer(name, ...rest),
  'notify test': (_, ...rest) => notifyTest(...rest),
  pause: ({ chainId }, ...rest) => pause(chainId, ...rest),
  resume: (given, options, context) =>
    given.state === undefined
      ? resume(given.chainId, given, options, context)
      : asFile(options.home, given.state, (state) => resume(given.chainId, { ...given, state }, options, context)),
  'state show': (_, ...rest) => stateShow(...rest),
  'state allow-jump': ({ chainId, to }, ...rest) => stateAllowJump(chainId, to, ...rest),
  'state reset': (given, ...rest) => stateReset(given.chainId, given, ...rest),
  'keys show': ({ prefix, chainId, nodeIdentity = false }, ...rest) =>
    keysShow({ prefix, chainId, nodeIdentity }, ...rest),
  'keys pubkey': keysPubkey,
  'keys generate': ({ chainId }, ...rest) => keysGenerate(chainId, ...rest),
  'keys refresh': (_, ...rest) => keysRefresh(...rest),
  'keys next': ({ chainId }, ...rest) => keysNext(chainId, ...rest),
  'keys switch': keysSwitch,
  'keys remove': keysRemove,
  'keys add-seed': (given, options, context) =>
    asFile(options.home, given.sealed, (sealed) => keysAddSeed({ sealed }, options, context)),
  'members show': (_, ...rest) => membersShow(...rest),
  'members change': membersChange,
  'members apply': (given, options, context) =>
    asFile(options.home, given.change, (file) => membersApply(file, given, options, context)),
  'members withdraw': (_, ...rest) => membersWithdraw(...rest),
  recover: (given, ...rest) => recover({ wait: '2m', ...given, unreadable: [] }, ...rest),
};

/** Never rejects. The operator has approved the request on the other side. */
export async function perform(
  request: CheckedRequest,
  say: (text: string) => void,
  home: string,
  system: CommandContext,
): Promise<Reply> {
  let printed = '';
  let answer: CommandAnswer | undefined;
  const context: CommandContext = {
    ...system,
    stderr: { isTerminal: false, write: say },
    stdout: {
      isTerminal: false,
      write: (text) => {
        printed += text;
      },
    },
    answer: (given) => {
      answer = given;
    },
  };
  const reply = (code: number): Reply => ({
    code,
    result: answer?.json,
    text: printed || (answer?.text ?? ''),
    next: answer?.next,
  });
  try {
    if ('part' in request) answer = { json: await doPart(context, home, JSON.stringify(request.part)), text: '' };
    else {
      const options = { home, output: request.output, yes: true, logLevel: undefined, logFormat: undefined };
      await (HANDLERS[request.operation.do] as Handler)(request.operation, options, context);
    }
    return reply(EXIT_OK);
  } catch (error) {
    return { ...reply(exitCodeOf(error)), refusal: refusalOf(error) };
  }
}
