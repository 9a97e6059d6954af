import { bech32 } from '@scure/base';
import { describe, expect, it } from 'vitest';
import { keyOf, SdkChain } from './sdk-chain.js';

const chainWith = (fields: Partial<SdkChain>): SdkChain => Object.assign(new SdkChain(), fields);
const answering = (response: unknown) => () => ({ result: { response } });
const JAILED = { jailed: true, status: 2 };
const DOWNTIME = { jailedUntil: { seconds: 1_700_000_000n, nanos: 0 }, indexOffset: 0n };

describe('the reader of SDK modules', () => {
  it('a chain without these modules says nothing, and is hardly asked again', async () => {
    for (const [instead, requests] of [
      [answering({ code: 6, codespace: 'sdk' }), 4],
      [answering({ code: 0, log: 'does not exist', value: null, height: '7' }), 4],
      [() => ({ problem: 'no such method' }), 44],
    ] as const) {
      const chain = chainWith({ instead });
      expect(await chain.after(3600)).toBeUndefined();
      expect(chain.requests).toBe(requests);
    }
  });

  it("blocks left equal the SDK's rule, with its rounding and the first window's grace", async () => {
    for (const [signedBlocksWindow, percent, left] of [
      [10_000n, 5, 9498],
      [101n, 50, 49],
      [103n, 50, 49],
      [99n, 33, 64],
      [100n, 100, 0],
    ] as const) {
      const chain = chainWith({ params: { signedBlocksWindow, minSignedPerWindow: `${percent}${'0'.repeat(16)}` } });
      expect((await chain.set({}, { missedBlocksCounter: 2n }).after(1))?.slashing).toMatchObject({ missed: 2, left });
    }
    // It joined at 940, so the chain cannot jail it before 1041.
    const young = async (strip: string, missedBlocksCounter: bigint) =>
      (await chainWith({ strip }).set({}, { startHeight: 940n, indexOffset: 58n, missedBlocksCounter }).after(1))
        ?.slashing;
    expect(await young('mmm', 45n)).toMatchObject({ left: 5, untilJailMs: 41_000 });
    expect(await young('sss', 50n)).toMatchObject({ left: 0, untilJailMs: null });
    expect(await young('sss', 51n)).toMatchObject({ left: 0, untilJailMs: 41_000 });
  });

  it('time until jail follows the recent rate, and is absent while we sign', async () => {
    const chain = new SdkChain().set({}, { missedBlocksCounter: 21n });
    for (const [strip, untilJailMs] of [
      ['ssssm', null],
      ['nnnnn', null],
      ['mmmmmssssssssss', null],
      ['msssmsssmsss', null],
      ['msmsmsms', 60_000],
      ['sssssmmm', 30_000],
    ] as const) {
      chain.strip = strip;
      expect((await chain.after(1))?.slashing?.untilJailMs, strip).toBe(untilJailMs);
    }
    expect((await chain.after(2, 1n))?.slashing).toMatchObject({ missed: 21, untilJailMs: 28_000 });
  });

  it('tells jailed, tombstoned, too little stake and no such validator apart', async () => {
    const chain = chainWith({ isActive: false, strip: 'mmm' });
    expect(await chain.after(60)).toMatchObject({ state: 'unregistered', slashing: null, valcons: null });
    const jailedUntil = { seconds: 1_700_000_000n, nanos: 5 };
    expect(await chain.set(JAILED, { jailedUntil }).after(60)).toMatchObject({
      state: 'jailed',
      jailedUntil: '2023-11-14T22:13:21.000Z',
      slashing: { untilJailMs: null },
    });
    expect(await chain.set({ status: 1 }, { jailedUntil }).after(60)).toMatchObject({
      state: 'inactive',
      jailedUntil: null,
    });
    expect(await chain.set(JAILED, { tombstoned: true }).after(60)).toMatchObject({
      state: 'tombstoned',
      jailedUntil: null,
    });
  });

  it('counts the misses on a consumer chain, and believes the blocks before its staking module', async () => {
    for (const stores of [['slashing'], ['slashing', 'staking']])
      expect(await chainWith({ stores }).set(JAILED).after(1)).toMatchObject({
        state: 'active',
        slashing: { left: 50 },
      });
  });

  it.each([
    ['Initia', ['slashing', 'mstaking'], { code: 4, codespace: 'store' }],
    ['older Sei', ['slashing', 'staking'], { code: 0, value: null, height: '1000' }],
    ['Cronos', ['slashing', 'staking'], { code: 111_222, codespace: 'undefined' }],
  ])('jailed is seen on the stores of %s', async (_name, stores, ofOtherStore) => {
    const instead = (path: string) =>
      path.startsWith('/store/') && !stores.includes(path.split('/')[2] ?? '') ? answering(ofOtherStore)() : undefined;
    const chain = chainWith({ instead, isActive: false }).set(JAILED, DOWNTIME);
    expect(await chain.after(1)).toMatchObject({ state: 'jailed', jailedUntil: '2023-11-14T22:13:20.000Z' });
    // It has voted since, so that jailing is not why it is outside the set.
    expect((await chain.set({ status: 1 }, { ...DOWNTIME, indexOffset: 7n }).after(60))?.state).toMatch(
      /^(inactive|unknown)$/,
    );
  });

  it.each([
    [/store.staking/, { state: 'jailed', moniker: 'number 0', jailedUntil: null }],
    [/store.slashing/, { state: 'jailed', moniker: null, slashing: null }],
    [/slashing/, { slashing: { window: 100 }, upgrade: null }],
    [/Plan/, { state: 'unknown', upgrade: { name: 'v2' } }],
  ])('each fact is used when the others cannot be read: %s', async (readable, report) => {
    for (const failure of [
      answering({ code: 6, codespace: 'sdk' })(),
      answering({ code: 1, codespace: 'x' })(),
      { problem: 'denied' },
    ]) {
      const instead = (path: string) => (readable.test(path) ? undefined : failure);
      const chain = chainWith({ instead, isActive: false, plan: { name: 'v2', height: 1080n } });
      expect(await chain.set(JAILED, DOWNTIME).after(1)).toMatchObject(report);
    }
  });

  it('a bonded validator without a seat is inactive, by a record from after its last block', async () => {
    const chain = new SdkChain().set();
    await chain.after(1);
    Object.assign(chain, { isActive: false, strip: 'sssoo', height: 1010n });
    expect((await chain.after(0))?.state).toBe('unknown');
    expect((await chain.after(15))?.state).toBe('inactive');
  });

  it("an address with Lava's prefix is encoded", async () => {
    for (const [operatorAddress, address] of [
      ['lava@valoper1x', ''],
      ['', 'lava@valcons1x'],
    ]) {
      const report = await new SdkChain().set({ operatorAddress }, { address }).after(1);
      expect(bech32.decodeToBytes(report?.valcons ?? '')).toMatchObject({
        prefix: 'lava@valcons',
        bytes: { length: 20 },
      });
    }
  });

  it('finds the validator among 500, and after a key rotation', async () => {
    const chain = chainWith({ keys: [keyOf(321), keyOf(777)] });
    for (let index = 0; index < 500; index++) chain.set({}, { address: '' }, index);
    const before = await chain.after(1);
    expect(before).toMatchObject({ moniker: 'number 321', valcons: expect.stringMatching(/^osmovalcons1\w{38}$/) });
    expect(chain.requests).toBe(5);
    chain.values.clear();
    const after = await chain.set({}, { missedBlocksCounter: 4n }, 321, keyOf(777)).after(60);
    expect(after).toMatchObject({ moniker: 'number 321', slashing: { missed: 4 } });
    expect(after?.valcons).not.toBe(before?.valcons);
    chain.keys = [keyOf(5)];
    expect(await chain.after(0)).toBeUndefined();
  });

  it('a lagging answer does not bring an older state back, but a rollback does', async () => {
    const chain = new SdkChain().set(JAILED, DOWNTIME);
    await chain.after(1);
    chain.set().lag = 5n;
    expect((await chain.after(200))?.state).toBe('jailed');
    Object.assign(chain, { lag: 0n, height: 995n });
    expect(await chain.after(15)).toMatchObject({ state: 'active', height: '995' });
    expect(await chainWith({ lag: 21n }).set().after(60)).toBeUndefined();
  });

  it('old facts become not known', async () => {
    const chain = new SdkChain().set();
    await chain.after(1);
    chain.instead = answering({ code: 6 });
    expect(await chain.after(300)).toBeDefined();
    expect(await chain.after(1)).toBeUndefined();
    await chain.after(1000);
    chain.instead = () => undefined;
    expect(await chain.after(60)).toBeDefined();
  });

  it('garbage and huge answers harm nothing', async () => {
    const height = '1000';
    const garbage = [
      null,
      [],
      { code: 'x' },
      { height: '-1' },
      { height, value: '/////w==' },
      { height, value: 'A'.repeat(1_000_000) },
      { height, log: 'version does not exist' },
    ];
    for (const response of garbage)
      for (const store of ['/store/staking/key', '/store/slashing/key']) {
        const chain = new SdkChain().set();
        const before = await chain.after(1);
        chain.instead = (path) => (path === store ? { result: { response } } : undefined);
        expect(await chain.after(120)).toEqual(before);
      }
    expect(await new SdkChain().set({}, { missedBlocksCounter: 2n ** 62n }).after(1)).toMatchObject({ slashing: null });
    const farOff = chainWith({ isActive: false }).set(JAILED, { jailedUntil: { seconds: 2n ** 62n, nanos: 0 } });
    expect((await farOff.after(1))?.jailedUntil).toBeNull();
  });

  it('keeps a plan that it cannot read again, until its height has passed', async () => {
    const chain = chainWith({ plan: { name: 'v2', height: 1080n } }).set();
    await chain.after(1);
    chain.set(JAILED, DOWNTIME).instead = (path) => (path.endsWith('Plan') ? { result: {} } : undefined);
    expect(await chain.after(60, 1n)).toMatchObject({ state: 'jailed', upgrade: { name: 'v2', height: '1080' } });
    expect((await chain.after(21, 1n))?.upgrade).toBeNull();
  });

  it('a moniker stays text', async () => {
    const shown = async (moniker: string) => (await new SdkChain().set({ description: { moniker } }).after(1))?.moniker;
    expect(await shown('<b>"Süd" \\ 🚀')).toBe('<b>"Süd" \\ 🚀');
    expect(await shown('a\n\u001b[2J\u202eb')).toBe('a  [2J b');
    expect(await shown(`x${'🚀'.repeat(5000)}`)).toBe(`x${'🚀'.repeat(69)}`);
  });

  it('stays within its requests a minute', async () => {
    for (const [strip, eachMinute] of [
      ['s', 3],
      ['m', 12],
    ] as const) {
      const chain = chainWith({ strip }).set();
      await chain.after(600, 1n);
      // The other two find the parameters and the operator.
      expect(chain.requests).toBe(10 * eachMinute + 2);
    }
  });
});
