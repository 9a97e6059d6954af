import { describe, expect, it } from 'vitest';
import type { KeyAnswer, KeyContribution, KeyProgress, KeyQuestion } from '../../src/gen/cosigner/key-generation.js';
import { frost, GenerationCluster } from './generation-cluster.js';

const LIAR = 'c';
const SIZES = [
  [2, 3],
  [3, 5],
] as const;

function flipped(bytes: Uint8Array): Uint8Array {
  return bytes.map((byte, at) => (at === 3 ? byte ^ 1 : byte));
}

/** What the command says when one cosigner changes its answers. No other one may use anything. */
function problemWith(change: (answer: KeyAnswer, to: string) => void, count = 3): string {
  const cluster = new GenerationCluster(count, 2 + Number(count > 3));
  cluster.change = (from, to, answer) => {
    if (from === LIAR) change(answer, to);
  };
  const outcome = cluster.generate('a');
  cluster.settle();
  for (const { name, final } of cluster.machines) if (name !== LIAR) expect(final).toBeUndefined();
  return 'problem' in outcome ? outcome.problem : 'a key';
}

const inContribution = (change: (contribution: KeyContribution) => void) => (answer: KeyAnswer) => {
  if (answer.progress?.contribution !== undefined) change(answer.progress.contribution);
};
const inProgress = (change: (progress: KeyProgress) => void) => (answer: KeyAnswer) => {
  if (answer.progress !== undefined) change(answer.progress);
};

describe('a cosigner that lies', () => {
  const LIES: Record<string, [(answer: KeyAnswer) => void, RegExp]> = {
    'in a commitment': [
      inContribution((each) => {
        each.commitments[1] = flipped(each.commitments[1] ?? new Uint8Array());
      }),
      /c is compromised/,
    ],
    'in the number of commitments': [
      inContribution((each) => each.commitments.pop()),
      /c is compromised.*expected \d comm/,
    ],
    'in its proof': [
      inContribution((each) => {
        each.proof = flipped(each.proof);
      }),
      /c is compromised.*expected a proof/,
    ],
    'in a sub-share': [
      inContribution((each) => {
        each.subShare = flipped(each.subShare);
      }),
      /c is compromised.*sub-share/,
    ],
    'in its transcript': [
      inProgress((each) => {
        each.transcript = flipped(each.transcript);
      }),
      /told different things/,
    ],
    'in its random bytes': [
      (answer) => {
        if (answer.ready !== undefined) answer.ready.nonce = flipped(answer.ready.nonce);
      },
      /^c did not begin: somebody else has begun/,
    ],
    'in that it has a share in use': [
      (answer) => {
        if (answer.ready !== undefined) Object.assign(answer.ready, { isFinal: true, transcript: new Uint8Array(32) });
      },
      /^c uses a key for new-1, and of that a, b/,
    ],
    'in that it has a share in use, of no run': [
      (answer) => {
        if (answer.ready !== undefined) answer.ready.isFinal = true;
      },
      /c: expected the transcript of the share that it uses, found none/,
    ],
    'in the number of its random bytes': [
      (answer) => {
        if (answer.ready !== undefined) answer.ready.nonce = new Uint8Array(15);
      },
      /^c did not begin: somebody else has begun/,
    ],
    'by leaving its contribution out': [
      inProgress((each) => {
        each.contribution = undefined;
      }),
      /look at the log of c$/,
    ],
    'by leaving its transcript out': [
      inProgress((each) => {
        each.transcript = new Uint8Array();
      }),
      /look at the log of c$/,
    ],
    'in that there is a problem': [
      (answer) => {
        if (answer.progress !== undefined) Object.assign(answer, { problem: 'b lied', progress: undefined });
      },
      /c says: b lied/,
    ],
    'by saying nothing': [
      (answer) => {
        answer.progress = undefined;
      },
      /c: it takes no part/,
    ],
  };

  it.each(Object.entries(LIES))('%s is named, and nobody uses a share', (_, [lie, problem]) => {
    for (const count of [3, 5]) expect(problemWith(lie, count)).toMatch(problem);
  });

  it.each(SIZES)('in that it holds a share of an earlier run changes nothing: %i of %i', (threshold, count) => {
    const cluster = new GenerationCluster(count, threshold);
    cluster.change = (from, _, { ready }) => {
      if (from === LIAR && ready !== undefined) ready.transcript = new Uint8Array(32);
    };
    expect(cluster.generate('a')).toHaveProperty('publicKey');
  });

  it.each(SIZES)('in that it uses its share makes nobody use one too early: %i of %i', (threshold, count) => {
    const cluster = new GenerationCluster(count, threshold);
    cluster.hanging = 'b';
    cluster.change = (from, _, { progress }) => {
      if (from === LIAR && progress !== undefined) progress.isFinal = true;
    };
    expect(cluster.generate('a')).toHaveProperty('problem');
    for (const { final } of cluster.machines) expect(final).toBeUndefined();
  });

  it.each(SIZES)(
    'by contributing something else to each is found, and nobody uses a share: %i of %i',
    (threshold, count) => {
      const cluster = new GenerationCluster(count, threshold);
      let context = new Uint8Array();
      cluster.changeQuestion = (_, __, { look }) => {
        if (look !== undefined) context = Uint8Array.from(look.context);
      };
      let other: ReturnType<typeof frost.contributeToKey> | undefined;
      cluster.change = (from, to, { progress }) => {
        if (from !== LIAR || to !== 'b' || progress?.contribution === undefined) return;
        // Valid in itself.
        const plan = { epoch: 1, threshold, identifiers: cluster.machines.map((_, at) => at + 1), context };
        other ??= frost.contributeToKey(plan, cluster.random);
        const { commitments, proof } = other.contribution;
        const subShare = other.subShares.get(2) ?? new Uint8Array();
        progress.contribution = { commitments: [...commitments], proof, subShare };
      };
      const outcome = cluster.generate('a');
      cluster.settle();
      expect('problem' in outcome && outcome.problem).toMatch(/b.* were told different things/);
      for (const { final } of cluster.machines) expect(final).toBeUndefined();
      expect(cluster.at('b').held).toBeDefined();
    },
  );

  const QUESTIONS: Record<string, (question: KeyQuestion) => void> = {
    'the chain to prepare for': ({ prepare }) => {
      if (prepare !== undefined) prepare.chainId = 'other-1';
    },
    'the chain to begin with': ({ begin }) => {
      if (begin !== undefined) begin.chainId = 'other-1';
    },
    'the random bytes of a third one': ({ begin }) => {
      if (begin !== undefined) begin.nonces[2] = flipped(begin.nonces[2] ?? new Uint8Array());
    },
    'the number of members': ({ begin }) => begin?.nonces.pop(),
    'whether only the last step is left': ({ begin }) => {
      if (begin !== undefined) begin.finishes = true;
    },
    'the context': ({ look }) => {
      if (look !== undefined) look.context = flipped(look.context);
    },
  };

  it.each(Object.entries(QUESTIONS))('where the command was typed, about %s, gets nothing', (field, lie) => {
    for (const [threshold, count] of SIZES) {
      const cluster = new GenerationCluster(count, threshold);
      cluster.changeQuestion = (from, to, question) => {
        if (from === 'a' && to === 'b') lie(question);
      };
      expect(cluster.generate('a')).toHaveProperty('problem');
      cluster.settle();
      for (const { name, held, final } of cluster.machines) {
        expect(final).toBeUndefined();
        // A wrong context keeps only the liar from its share.
        if (name === 'a' || field !== 'the context') expect(held).toBeUndefined();
      }
    }
  });
});
