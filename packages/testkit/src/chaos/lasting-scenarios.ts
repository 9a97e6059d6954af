/** Scenarios in which a machine is sick for a minute, beside t healthy ones. They run only on request. */

import type { Scenario, Strike } from './scenario.js';

const LASTING = { forMs: 60_000, onsetMissesMax: 2 };

const AILMENTS = {
  'slow-disk': 'needs 700 ms for each durable write',
  'hung-disk': 'has a disk that hangs',
  'stuttering-disk': 'has a disk that hangs for 1.5 s in every 4 s',
  'starved-cpu': 'runs for 20 ms in every 500 ms',
  'far-link': 'has a round trip of 300 ms to the other cosigners',
  'far-machine': 'has a round trip of 300 ms to the other cosigners and the node',
  'deaf-link': 'gets no packet from the other cosigners',
  'mute-link': 'gets no packet through to the other cosigners',
  'lossy-link': 'loses one packet of five, to and from the other cosigners',
  'lossy-machine': 'loses one packet of five, to and from the other cosigners and the node',
  'no-answers': 'sends heartbeats, and answers no request',
} as const;

const ROLES = { leader: 'the leader', follower: 'a follower', serving: "the node's cosigner" } as const;

interface Ailing extends Strike {
  readonly fault: keyof typeof AILMENTS;
  readonly whom: keyof typeof ROLES;
}

/** Those with `also` need a cluster that can spare two cosigners, such as 3-of-5. */
export const LASTING_SCENARIOS: readonly Scenario[] = [
  ...Object.entries(AILMENTS).flatMap(([fault, words]) =>
    (['leader', 'follower', 'serving'] as const).map((whom) => ({
      name: `${fault}-${whom}`,
      event: `${ROLES[whom]} ${words}`,
      fault,
      whom,
      ...LASTING,
    })),
  ),
  // Only the node's own timeout ends its wait, so this is measured and not judged.
  {
    name: 'stopped-serving',
    event: "the node's cosigner is wholly silent",
    fault: 'stopped',
    whom: 'serving',
    mayMiss: true,
    ...LASTING,
  },
  both({ fault: 'hung-disk', whom: 'serving' }, { fault: 'hung-disk', whom: 'follower' }),
  both({ fault: 'slow-disk', whom: 'leader' }, { fault: 'slow-disk', whom: 'serving' }),
  both({ fault: 'far-machine', whom: 'serving' }, { fault: 'far-machine', whom: 'follower' }),
  both({ fault: 'starved-cpu', whom: 'leader' }, { fault: 'stuttering-disk', whom: 'follower' }),
  both({ fault: 'deaf-link', whom: 'leader' }, { fault: 'mute-link', whom: 'serving' }),
  both({ fault: 'lossy-link', whom: 'serving' }, { fault: 'slow-disk', whom: 'follower' }),
  both({ fault: 'no-answers', whom: 'leader' }, { fault: 'far-link', whom: 'follower' }),
];

function both(first: Ailing, also: Ailing): Scenario {
  return {
    name: [first, also].map(({ fault, whom }) => `${fault}-${whom}`).join('+'),
    event: [first, also].map(({ fault, whom }) => `${ROLES[whom]} ${AILMENTS[fault]}`).join('; '),
    ...first,
    also,
    ...LASTING,
  };
}
