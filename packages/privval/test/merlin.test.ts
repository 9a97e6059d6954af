import { describe, expect, it } from 'vitest';
import { describePublished, describeVectors } from '../../../test/support/vectors.js';
import { MerlinTranscript, Strobe128 } from '../src/secret-connection/merlin.js';
import { hex, type MerlinState, merlinVectors, ownMerlin, present, toHex } from './vectors.js';

const ascii = (text: string) => Buffer.from(text, 'ascii');
const stateOf = ({ state, pos, pos_begin }: MerlinState) => ({ state: hex(state), pos, posBegin: pos_begin });

describe('STROBE-128', () => {
  it('refuses to continue an operation of another kind', () => {
    const strobe = new Strobe128(ascii('x'));
    strobe.ad(ascii('data'));
    expect(() => strobe.metaAd(ascii('more'), true)).toThrow('flags');
  });

  it('leaves nothing behind when wiped', () => {
    const strobe = new Strobe128(ascii('x'));
    strobe.wipe();
    expect(toHex(strobe.inspect().state)).toBe('00'.repeat(200));
  });
});

describeVectors('Merlin', merlinVectors, ({ transcripts }) => {
  it.each(transcripts)('goes through the states of the transcript $label', ({ label, steps, states }) => {
    const transcript = new MerlinTranscript(label);
    expect(transcript.inspect()).toEqual(stateOf(present(states[0])));
    for (const [at, step] of steps.entries()) {
      if ('append' in step) transcript.append(step.append, hex(step.data));
      else expect(toHex(transcript.challenge(step.challenge, step.length))).toBe(step.output);
      expect(transcript.inspect(), `step ${at}`).toEqual(stateOf(present(states[at + 1])));
    }
    expect(steps.length).toBeGreaterThan(1);
  });
});

describePublished<{
  first: MerlinState;
  long: Record<'label' | 'description' | 'first_output' | 'final_output', string>;
}>(
  'Merlin',
  { file: 'merlin.json', groups: { first: 'strobe_init.after_meta_ad_merlin_label', long: 'transcripts.1' } },
  ({ first, long }) => {
    it('begins with STROBE-128 in the state of the vectors', () => {
      expect(new Strobe128(ascii('Merlin v1.0')).inspect()).toEqual(stateOf(first));
    });

    it('gives the last challenge of the long transcript, which crosses many blocks', () => {
      // The file has the inputs of this transcript only in a sentence.
      const sentence =
        /append (\w+)="(.+?)"; then (\d+) times: challenge "(\w+)" (\d+) bytes; append (\w+) = (\d+) bytes of (\w+); append (\w+)/;
      const words = present(sentence.exec(long.description) ?? undefined, 'inputs of the long transcript');
      const word = (at: number) => present(words[at]);
      const transcript = new MerlinTranscript(long.label);
      transcript.append(word(1), ascii(word(2)));
      const outputs = Array.from({ length: Number(word(3)) }, () => {
        const challenge = transcript.challenge(word(4), Number(word(5)));
        transcript.append(word(6), new Uint8Array(Number(word(7))).fill(Number(word(8))));
        transcript.append(word(9), challenge);
        return toHex(challenge);
      });
      expect([outputs[0], outputs.at(-1)]).toEqual([long.first_output, long.final_output]);
    });
  },
);

describe('Merlin', () => {
  it('gives the challenge of the vectors, wherever in a block the message before it ends', () => {
    const { label, data, outputs } = ownMerlin.challenges_by_length;
    const found = Array.from(hex(data), (_, length) => {
      const transcript = new MerlinTranscript(label);
      transcript.append(label, hex(data).subarray(0, length));
      return toHex(transcript.challenge(label, 8));
    });
    expect(found).toEqual(outputs);
  });

  it('gives another challenge for another split of the same bytes', () => {
    const challenges = [
      ['ab', 'c'],
      ['a', 'bc'],
    ].map((parts) => {
      const transcript = new MerlinTranscript('split');
      for (const part of parts) transcript.append('part', ascii(part));
      return toHex(transcript.challenge('out', 32));
    });
    expect(challenges[0]).not.toBe(challenges[1]);
    expect(hex(challenges[0] ?? '')).toHaveLength(32);
  });
});
