import { floorMark } from '@quorumsign/sign-state';
import { expect, it } from 'vitest';
import {
  believedCorrected,
  hasFloor,
  layered,
  typedFloors,
  withFloor,
  withoutFloors,
  withVote,
} from '../../src/signing/holds/floors.js';
import { isAbove } from '../../src/signing/is-above.js';

const at = (height: number) => floorMark(BigInt(height), 'chain-1', 0);
const stack = (sure: number, top: number, ...below: number[]) => ({
  mark: at(top),
  covers: { mark: at(sure), floors: below.map(at) },
});

it('keeps each floor above the votes once, the highest on top', () => {
  expect(layered(at(5), [7, 9, 5, 7, 3, 8].map(at))).toEqual(stack(5, 9, 8, 7));
});

it('forgets no floor when there are too many', () => {
  expect(layered(at(1), [2, 3, 4, 5, 6, 7, 8].map(at))).toEqual(stack(3, 8, 7, 6, 5, 4));
});

it('remembers a lower floor for the time when the higher one is corrected', () => {
  expect(withoutFloors(withFloor(stack(5, 700), at(70)), (height) => height === 700n)).toEqual(stack(5, 70));
});

it('corrects no vote, and no state with sign bytes', () => {
  const state = { ...at(70), signBytes: { bytes: Uint8Array.of(1) } };
  expect(withoutFloors(withVote(stack(5, 700, 60), at(70)), () => true)).toEqual({ mark: at(70) });
  expect(withoutFloors(withFloor(stack(5, 700), state), () => true)).toEqual({ mark: state });
  expect(withFloor(stack(5, 700), undefined)).toEqual(stack(5, 700));
});

it('has a floor that is among the typed ones, or not above the votes', () => {
  expect([4, 5, 6, 7, 8, 9, 10].filter((height) => hasFloor(stack(5, 9, 7), at(height)))).toEqual([4, 5, 7, 9]);
  expect(typedFloors({ mark: at(5) })).toEqual([]);
  expect(isAbove(undefined, undefined)).toBe(false);
});

it('believes the last corrections that more members name than may lie', () => {
  expect(
    believedCorrected(
      [
        [1n, 2n, 2n],
        [1n, 3n],
      ],
      1,
    ),
  ).toEqual([1n]);
  expect(
    believedCorrected(
      [
        [1n, 2n, 3n],
        [4n, 5n],
      ],
      0,
    ),
  ).toEqual([2n, 3n, 4n, 5n]);
});
