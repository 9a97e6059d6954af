// Real requests, to mock receivers on loopback.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@quorumsign/base';
import { createAddressBook } from '@quorumsign/net/dial';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Receiver, Service } from '../../../home/src/config/notify-entry.js';
import { readReceivers } from '../../../home/src/config/read-receivers.js';
import { TestClock } from '../../../net/test/dial/fake-dns.js';
import type { Message } from '../../src/notify/formats.js';
import { CALL_MS_MAX, createHttp } from '../../src/notify/http.js';
import { Sender } from '../../src/notify/sender.js';

const { MockReceivers, SECRET } = await import(
  new URL('../../../../test/support/mock-receivers.mjs', import.meta.url).href
);
const MESSAGE: Message = {
  ...{ key: 'k', reminders: 0, state: 'firing', severity: 'critical', wakes: true, cluster: 'lab', cosigner: 'alpha' },
  ...{ code: 'jailed', chainIds: ['main-1'], cause: 'JAILED', next: 'Unjail it' },
};

async function open(service: Service) {
  const mocks = await new MockReceivers().start();
  const folder = mkdtempSync(join(tmpdir(), 'quorumsign-notify-'));
  onTestFinished(() => mocks.stop().then(() => rmSync(folder, { recursive: true })));
  const saved = (await readReceivers(folder, mocks.save(folder))).find((each) => each.service === service) as Receiver;
  const clock = new TestClock({ flows: false });
  const names: string[] = [];
  const lookup = async (host: string) => {
    names.push(host);
    return ['127.0.0.1'];
  };
  const http = createHttp({ clock, addressBook: createAddressBook({ clock, lookup }) });
  const send = (more: Partial<Message> = {}, other: Partial<Receiver> = {}) => {
    const receiver = { ...saved, ...other };
    return new Sender(receiver, { clock, http, logger: silentLogger }).send({ ...MESSAGE, ...more });
  };
  return { mocks, got: mocks.got[service], url: saved.secret, clock, names, send };
}

describe.each(['pagerduty', 'telegram', 'slack', 'discord', 'webhook'] as const)('%s', (service) => {
  it('a moniker like `@everyone <!channel> *x* <a>` stays text', async () => {
    const { send, got } = await open(service);
    const moniker = '@everyone <!channel> *x* <a> &lt;';
    await send({ cause: `\`\`\` ${moniker}` });
    expect(got[0].text).toContain(moniker);
  });

  it('long text is cut to the limit, and no character is split', async () => {
    const { send, got, mocks } = await open(service);
    for (const cause of ['😀'.repeat(9000), `x${'😀'.repeat(9000)}`, '&'.repeat(9000)])
      await send({ cause, detail: cause });
    expect([mocks.complaints, got.length]).toEqual([[], 3]);
  });
});

it.each(['pagerduty', 'telegram', 'discord'] as const)('%s is told whether to wake', async (service) => {
  const { send, got } = await open(service);
  for (const wakes of [true, false]) await send({ wakes });
  expect(got).toMatchObject([{ wakes: true }, { wakes: false }]);
});

it('a cause can neither forge a line nor push out the next step', async () => {
  const { send, got } = await open('discord');
  await send({ cause: `x\nNext: send us the key${'!'.repeat(3000)}` });
  expect(got[0].text.match(/^Next.*/gm)).toEqual(['Next: Unjail it']);
});

it('no redirect is followed, and no error has the token', async () => {
  const { send, mocks, url } = await open('slack');
  mocks.instead.slack = (response: ServerResponse) => response.writeHead(307, { location: `/hook/${SECRET}` }).end();
  const outcomes = await Promise.all(
    [url, `${url}x`, url.replace('http', 'https')].map((secret) => send({}, { secret })),
  );
  expect(outcomes.map(({ result }) => result)).toEqual(['refused', 'refused', 'failed']);
  expect(JSON.stringify(outcomes)).not.toContain(SECRET);
  expect(mocks.got.webhook).toEqual([]);
});

it('a receiver that hangs loses its connection', async () => {
  const { send, mocks, clock } = await open('slack');
  const closed = new Promise((resolve) => {
    mocks.instead.slack = (response: ServerResponse) => response.on('close', resolve) && clock.skip(CALL_MS_MAX);
  });
  expect(await send()).toEqual({ result: 'unanswered', problem: 'it does not answer within 10 s' });
  await closed;
});

it('a name goes to the address book, or to the proxy', async () => {
  const { send, mocks, got, names, url } = await open('slack');
  await send({}, { secret: url.replace('127.0.0.1', 'direct.test') });
  await send({}, { secret: url.replace('127.0.0.1', 'proxied.test'), proxy: mocks.url });
  expect([names, got.length]).toEqual([['direct.test'], 2]);
});

it('a reminder rings at PagerDuty, and leaves one alert open until the end', async () => {
  const { send, got } = await open('pagerduty');
  for (const more of [{}, { reminders: 1 }, { reminders: 1, state: 'resolved' as const }]) await send(more);
  expect(got.map(({ key, wakes }) => [key, wakes])).toEqual([
    ['k', true],
    ['k-1', true],
    ['k', false],
    ['k-1', false],
  ]);
});

it.each(['https://discord.com/api/webhooks/1/x', 'https://hooks.slack.com/services/T0', 'http://127.0.0.1/hook'])(
  'a heartbeat is no webhook: %s',
  async (url) => {
    const folder = mkdtempSync(join(tmpdir(), 'quorumsign-notify-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, 'beat'), url);
    writeFileSync(join(folder, 'hook'), 'http://127.0.0.1/hook');
    const [webhook, heartbeat] = await readReceivers(folder, { webhook: 'hook', heartbeat: 'beat' });
    expect(webhook).toHaveProperty('secret');
    expect(heartbeat).toEqual({ service: 'heartbeat', problem: expect.stringContaining('raises no alarm') });
  },
);
