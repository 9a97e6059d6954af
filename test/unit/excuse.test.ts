import { expect, it, onTestFinished, vi } from 'vitest';
import { Checker } from '../../packages/cli/src/demo/checker.js';
import { summaryOf } from '../../packages/cli/src/demo/play.js';
import { Validator } from '../../packages/cli/src/demo/validator.js';
// @ts-expect-error: plain JavaScript
import { excuseWhenPrinted } from '../support/excuse.mjs';

it('a demo that excuses a late vote is skipped', () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  const stream = { write: (_text: string) => true };
  excuseWhenPrinted(stream);
  const checker = new Checker();
  const validator = new Validator({ chainId: 'a', checker });
  const print = () => stream.write(summaryOf(validator, checker, { refusal: undefined, wasBusy: true }).text);
  print();
  expect(log).not.toHaveBeenCalled();
  validator.delayed.push('height 3: signed after 3000 ms');
  print();
  expect(log).toHaveBeenCalledWith(expect.stringMatching(/^!! SKIPPED/m));
});
