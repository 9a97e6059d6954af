import { describe, expect, it } from 'vitest';
import { Driver } from '../src/signing/driver.js';
import type { Effect, Sent } from '../src/signing/types.js';

const COMPUTE: Effect = { kind: 'compute' };
const frameTo = (peer: string): Effect => ({ kind: 'send', peer, frame: new Uint8Array() });

function setUp() {
  const fatal: unknown[] = [];
  const log: string[] = [];
  const away = new Set<string>();
  const advanced: Sent[] = [];
  let emit: (effect: Effect) => void = () => {};
  const driver = new Driver({
    create: (taken) => {
      emit = taken;
      return { advance: (sent) => void advanced.push(sent) };
    },
    send: (peer) => {
      log.push(`send ${peer}`);
      return !away.has(peer);
    },
    perform: (effect) => {
      log.push(effect.kind);
      if (effect.kind === 'answer') effect.answer();
    },
    fatal: (error) => {
      fatal.push(error);
      driver.run(() => log.push('after the end'));
    },
  });
  return { driver, fatal, log, away, advanced, emit: (effect: Effect) => emit(effect) };
}

describe('the inputs of a core', () => {
  it('run before `run` returns', () => {
    const { driver, log } = setUp();
    driver.run(() => log.push('first'));
    expect(log).toEqual(['first']);
  });

  it('that arrive while one runs wait for its end, and keep their order', () => {
    const { driver, log } = setUp();
    driver.run(() => {
      driver.run(() => {
        driver.run(() => log.push('fourth'));
        log.push('second');
      });
      driver.run(() => log.push('third'));
      log.push('first');
    });
    expect(log).toEqual(['first', 'second', 'third', 'fourth']);
  });

  it('end with the first that throws: those that wait and those that come later never run', () => {
    const { driver, fatal, log } = setUp();
    const impossible = new Error('impossible: for this test');
    driver.run(() => {
      driver.run(() => log.push('waited'));
      throw impossible;
    });
    driver.run(() => log.push('later'));
    driver.resume();
    expect(fatal).toEqual([impossible]);
    expect(log).toEqual([]);
  });

  it('wait while paused, and run in their order when resumed', () => {
    const { driver, log } = setUp();
    driver.pause();
    driver.run(() => log.push('first'));
    driver.run(() => log.push('second'));
    expect(log).toEqual([]);
    driver.resume();
    expect(log).toEqual(['first', 'second']);
  });

  it('wait behind one that pauses them', () => {
    const { driver, log } = setUp();
    driver.run(() => {
      driver.run(() => log.push('second'));
      driver.pause();
      log.push('first');
    });
    expect(log).toEqual(['first']);
    driver.resume();
    expect(log).toEqual(['first', 'second']);
  });

  it('do not run inside one that resumes them', () => {
    const { driver, log } = setUp();
    driver.run(() => {
      driver.pause();
      driver.run(() => log.push('second'));
      driver.resume();
      log.push('first');
    });
    expect(log).toEqual(['first', 'second']);
  });

  it('that were ended from outside no longer run, not even those that wait', () => {
    const { driver, fatal, log } = setUp();
    driver.run(() => {
      driver.run(() => log.push('waited'));
      driver.end();
      log.push('first');
    });
    driver.run(() => log.push('later'));
    expect(log).toEqual(['first']);
    expect(fatal).toEqual([]);
  });
});

describe('the effects of an input', () => {
  it('happen after it, in their order, and before the next input', () => {
    const { driver, emit, log } = setUp();
    driver.run(() => {
      emit({ kind: 'answer', answer: () => driver.run(() => log.push('next input')) });
      emit(frameTo('b'));
      emit(COMPUTE);
      log.push('input');
    });
    expect(log).toEqual(['input', 'answer', 'send b', 'compute', 'next input']);
  });

  it('do not happen if it finds an impossible state: nothing leaves', () => {
    const { driver, emit, fatal, log } = setUp();
    driver.run(() => {
      emit({ kind: 'answer', answer: () => {} });
      emit(frameTo('b'));
      throw new Error('impossible: for this test');
    });
    expect(log).toEqual([]);
    expect(fatal).toHaveLength(1);
  });

  it('end with the first that throws', () => {
    const { driver, emit, fatal, log } = setUp();
    const broken = new Error('for this test');
    driver.run(() => {
      emit({
        kind: 'answer',
        answer: () => {
          throw broken;
        },
      });
      emit(frameTo('b'));
    });
    expect(log).toEqual(['answer']);
    expect(fatal).toEqual([broken]);
  });

  it('end with the one that ends the driver', () => {
    const { driver, emit, advanced, log } = setUp();
    driver.run(() => {
      emit({ kind: 'answer', answer: () => driver.end() });
      emit(frameTo('b'));
    });
    expect(log).toEqual(['answer']);
    expect(advanced).toEqual([]);
  });

  it('are reported to the core: whether a frame left, and which peers are away', () => {
    const { driver, emit, advanced, away } = setUp();
    away.add('c');
    driver.run(() => emit(COMPUTE));
    driver.run(() => emit(frameTo('c')));
    driver.run(() => {
      emit(frameTo('b'));
      emit(frameTo('c'));
    });
    expect(advanced).toEqual([
      { any: false, away: [] },
      { any: false, away: ['c'] },
      { any: true, away: ['c'] },
    ]);
  });
});
