// Stand-ins on loopback for the services of `notify`. They are written from each service's documents:
// they refuse what it would refuse, and show a message as its reader would see it.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

/** Every URL and token has it. */
export const SECRET = 'S3cr3tS3cr3tS3cr3tS3cr3tS3cr3t00';
const CHAT = -1001234567890;

const hasLength = (found, max) => assert(found.length > 0 && found.length <= max && !/\p{Cs}/u.test(found), 'bad text');

/** `rate`: so many requests in so many milliseconds. `read` throws for a bad request. */
const SERVICES = {
  pagerduty: {
    path: '/v2/enqueue',
    status: 202,
    rate: [120, 60_000],
    read({ routing_key, dedup_key: key, event_action, payload }) {
      assert.equal(routing_key, SECRET);
      hasLength(key, 255);
      if (event_action === 'resolve') return { key, text: 'RESOLVED', wakes: false };
      assert.equal(event_action, 'trigger');
      hasLength(payload.summary, 1024);
      assert(payload.source && ['critical', 'error', 'warning', 'info'].includes(payload.severity));
      return { key, text: payload.summary, wakes: ['critical', 'error'].includes(payload.severity) };
    },
  },
  telegram: {
    path: `/bot1:${SECRET}/sendMessage`,
    rate: [20, 60_000],
    read({ chat_id, text: given, entities = [], parse_mode, disable_notification }) {
      assert.deepEqual([Number(chat_id), parse_mode], [CHAT, undefined]);
      hasLength(given, 4096);
      assert(entities.every(({ offset, length }) => offset + length <= given.length));
      const isCode = (at) =>
        entities.some((each) => each.type === 'pre' && at >= each.offset && at < each.offset + each.length);
      return {
        text: given.replace(/@\w+/g, (name, at) => (isCode(at) ? name : 'MENTION')),
        wakes: !disable_notification,
      };
    },
  },
  slack: {
    path: `/services/T0/B0/${SECRET}`,
    // One a second, with short bursts.
    rate: [3, 3000],
    read({ text: given, mrkdwn = true, link_names }) {
      hasLength(given, 40_000);
      assert(!link_names);
      const shown = (mrkdwn ? given.replace(/\*(.+?)\*/g, '$1') : given).replace(/[<>]/g, 'CONTROL');
      return { text: shown.replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&') };
    },
  },
  discord: {
    path: `/api/v10/webhooks/1/${SECRET}`,
    rate: [5, 2000],
    read({ content, allowed_mentions, flags = 0 }) {
      hasLength(content, 2000);
      assert.equal(flags & ~(4 | 4096), 0);
      const parts = content.split('```').map((part, at) => (at % 2 ? part : part.replace(/\*(.+?)\*/g, '$1')));
      const shown = parts.join('').trim();
      const mayMention = allowed_mentions?.parse?.length !== 0;
      return { text: mayMention ? shown.replaceAll('@everyone', 'MENTION') : shown, wakes: (flags & 4096) === 0 };
    },
  },
  webhook: { path: `/hook/${SECRET}`, rate: [100, 1000], read: (body) => ({ ...body, text: body.cause }) },
  heartbeat: { path: `/ping/${SECRET}`, rate: [5, 60_000], read: () => ({}) },
};

export class MockReceivers {
  /** By service: what it has accepted. */
  got = Object.fromEntries(Object.keys(SERVICES).map((service) => [service, []]));
  /** The summaries of PagerDuty's change events. */
  changes = [];
  /** The requests that broke a format or a limit. */
  complaints = [];
  /** By service: a function that gets the response, and answers in its place. */
  instead = {};
  url = '';
  #server = createServer((request, response) => void this.#answer(request, response));

  async start() {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    this.url = `http://127.0.0.1:${Object(this.#server.address()).port}`;
    return this;
  }

  async stop() {
    this.#server.close().closeAllConnections();
    await once(this.#server, 'close');
  }

  /** Saves the secrets below `directory` as Notepad would. @returns the setting `notify` */
  save(directory) {
    mkdirSync(join(directory, 'secrets'), { recursive: true });
    const file = (service, secret = this.url + SERVICES[service].path.replace('/v10', '')) => {
      writeFileSync(join(directory, 'secrets', service), `\ufeff${secret}\r\n`);
      return `secrets/${service}`;
    };
    return {
      pagerduty: { file: file('pagerduty', SECRET), api: this.url },
      telegram: { file: file('telegram', `1:${SECRET}`), chat: CHAT, api: `${this.url}/` },
      ...Object.fromEntries(['slack', 'discord', 'webhook', 'heartbeat'].map((service) => [service, file(service)])),
    };
  }

  /** PagerDuty opens no alert for a change event. */
  async #takeChange(request, response) {
    const { routing_key, payload } = JSON.parse(await text(request));
    if (routing_key !== SECRET || !(payload?.summary?.length <= 1024)) this.complaints.push('pagerduty: a bad change');
    else this.changes.push(payload.summary);
    response.writeHead(202).end();
  }

  async #answer(request, response) {
    const { pathname } = new URL(request.url, this.url);
    if (pathname === '/v2/change/enqueue') return await this.#takeChange(request, response);
    const service = Object.keys(SERVICES).find((each) => SERVICES[each].path === pathname);
    if (service === undefined) return void response.writeHead(404).end(`Cannot POST ${pathname}`);
    if (this.instead[service]) return void this.instead[service](response);
    const { read, rate, status = 200 } = SERVICES[service];
    const atMs = performance.now();
    const isLimited = atMs - this.got[service].at(-rate[0])?.atMs < rate[1];
    try {
      assert(!isLimited, 'too many requests');
      const wanted = service === 'heartbeat' ? ['GET', undefined] : ['POST', 'application/json'];
      assert.deepEqual([request.method, request.headers['content-type']], wanted);
      this.got[service].push({ ...read(JSON.parse((await text(request)) || '{}')), atMs });
      response.writeHead(status).end();
    } catch (error) {
      this.complaints.push(`${service}: ${error.message}`);
      response.writeHead(isLimited ? 429 : 400).end();
    }
  }
}
