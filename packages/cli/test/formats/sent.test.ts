import { once } from 'node:events';
import { createServer, type IncomingMessage, type OutgoingHttpHeaders, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { FORMATS } from '@quorumsign/base';
import { describe, expect, it, onTestFinished } from 'vitest';
import { askForHeight } from '../../../daemon/src/history/questions.js';
import { answerOther, askOthers } from '../../../daemon/src/peer-questions/others.js';
import { fakeCosigner } from '../context.js';
import { expectNewer, type Home, makeHome } from './homes.js';

describe('admin message', () => {
  const HEADER = 'quorumsign-version';
  const newer = { [HEADER]: FORMATS.admin.version + 1 };

  /** A cosigner of another release. @returns the versions that the commands have stated */
  async function serve(home: Home, headers: OutgoingHttpHeaders, body: string): Promise<unknown[]> {
    const stated: unknown[] = [];
    const server = createServer((asked, response) => {
      stated.push(asked.headers[HEADER]);
      response.writeHead(200, headers).end(body);
    });
    await once(server.listen(home.path('admin.sock')), 'listening');
    onTestFinished(() => void server.close());
    return stated;
  }

  /** A command of another release. */
  async function ask(headers: OutgoingHttpHeaders): Promise<{ response: IncomingMessage; body: string }> {
    const home = await makeHome();
    home.cluster.launch('alpha');
    await home.cluster.logs('alpha', '"msg":"started"');
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      request({ socketPath: home.path('admin.sock'), path: '/status', headers, agent: false }, resolve)
        .on('error', reject)
        .end(),
    );
    return { response, body: await text(response) };
  }

  it('of a newer release is called that: an answer', async () => {
    const home = await makeHome();
    await serve(home, newer, 'no JSON any more');
    for (const line of ['status', 'leader show', 'members show', 'explain 5']) {
      const { code, said } = await home.command(line);
      expect(code, line).toBe(1);
      expectNewer(said, FORMATS.admin.title);
    }
    expect((await home.command('recover --floor 5 --yes')).code).toBe(5);
  });

  it('of a newer release is called that: a request', async () => {
    const { response, body } = await ask(newer);
    expect(response.statusCode).toBe(400);
    expectNewer(body, FORMATS.admin.title);
  });

  it('without a version is read: an answer', async () => {
    const home = await makeHome();
    const stated = await serve(home, {}, '{"changes":["one"]}');
    expect(await home.command('config reload')).toEqual({ code: 0, said: 'one\n' });
    expect([...new Set(stated)]).toEqual([`${FORMATS.admin.version}`]);
  });

  it('without a version is read: a request', async () => {
    const { response, body } = await ask({});
    expect(JSON.parse(body)).toMatchObject({ cosigner: 'alpha' });
    expect(response.headers[HEADER]).toBe(`${FORMATS.admin.version}`);
  });
});

describe('question or answer', () => {
  const newer = { version: FORMATS.question.version + 1, everything: 'else' };
  const HEIGHT = { chain: 'main-1', height: '5' };
  const now = () => new Date();
  const bytesOf = (message: object) => Buffer.from(JSON.stringify(message));
  const beta = (answer: object, asked: unknown[] = []) =>
    fakeCosigner({
      // Only the peers are read.
      status: () => ({ peers: [] }) as never,
      askOthers: async (question) => {
        asked.push(JSON.parse(Buffer.from(question).toString()));
        return [{ name: 'beta', answer: bytesOf(answer), problem: undefined }];
      },
    });
  async function answerTo(question: object): Promise<{ version?: number; problem?: string }> {
    const own = { status: () => expect.unreachable(), history: (await makeHome()).path('audit'), now };
    return JSON.parse(Buffer.from(await answerOther(bytesOf(question), own)).toString());
  }

  it('of a newer release is called that', async () => {
    const [status] = await askOthers(beta(newer), now);
    const [, history] = await askForHeight(
      HEIGHT,
      { name: 'alpha', directory: (await makeHome()).path('audit') },
      beta(newer),
    );
    for (const each of [status, history, await answerTo(newer)])
      expectNewer(each?.problem ?? '', FORMATS.question.title);
    expect(status?.problem).toContain('beta runs a newer release');
  });

  it('without a version is read', async () => {
    const { version } = FORMATS.question;
    expect(await answerTo({ history: HEIGHT })).toEqual({ version, entries: [] });
    const asked: unknown[] = [];
    const own = { name: 'alpha', directory: (await makeHome()).path('audit') };
    expect((await askForHeight(HEIGHT, own, beta({ entries: [] }, asked)))[1]).toEqual({
      cosigner: 'beta',
      entries: [],
    });
    expect(asked).toEqual([
      { version, history: HEIGHT },
      { version, history: { ...HEIGHT, before: true } },
    ]);
  });
});
