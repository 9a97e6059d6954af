import { expect, it } from 'vitest';
import { partiesText } from '../src/commands/members/members-text.js';

it('says "not yet" only of a cosigner that is heard', () => {
  const row = (isHeard: boolean) => partiesText([{ name: 'gamma', role: 'stays', isNeeded: true, isHeard }]);
  expect(row(true)).toMatch(/not yet +signs +not yet$/);
  expect(row(false)).toMatch(/unknown +not heard +unknown$/);
});
