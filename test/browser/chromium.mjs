// A small client for Chromium: it opens a page, runs code there, and reports what went wrong.

import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const NAMES = ['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable'];
const INSTALL_MS_MAX = 300_000;
const ANSWER_MS_MAX = 30_000;
/** Nothing but the page itself, and no access to the network for the browser's own purposes. */
const FLAGS = [
  '--headless',
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--disable-sync',
  '--disable-component-update',
  '--disable-background-networking',
  '--no-first-run',
  '--remote-debugging-pipe',
];

/** @returns the program, or the reason why there is none. In CI it is installed from Debian. */
export function findChromium() {
  const find = () => NAMES.find((name) => spawnSync(name, ['--version']).status === 0);
  const found = find();
  if (found !== undefined) return { program: found };
  if (process.env.CI !== 'true' || process.getuid?.() !== 0) return { reason: 'no Chromium on this machine' };
  const options = /** @type {const} */ ({ timeout: INSTALL_MS_MAX, encoding: 'utf8' });
  spawnSync('apt-get', ['-qq', 'update'], options);
  const made = spawnSync('apt-get', ['-qq', 'install', '--yes', '--no-install-recommends', 'chromium'], options);
  const program = find();
  return program === undefined ? { reason: `apt-get: ${made.stderr ?? made.error?.message}` } : { program };
}

export class Chromium {
  /** What the page and the browser complained about. */
  complaints = [];
  /** Addresses that were asked. */
  requested = [];
  #profile = mkdtempSync(join(tmpdir(), 'quorumsign-browser-'));
  #process;
  #open = new Map();
  #nextId = 1;
  #session;

  /** @param {string} program */
  static async start(program) {
    const browser = new Chromium(program);
    const { targetId } = await browser.#ask('Target.createTarget', { url: 'about:blank' });
    const { sessionId } = await browser.#ask('Target.attachToTarget', { targetId, flatten: true });
    browser.#session = sessionId;
    for (const domain of ['Page', 'Runtime', 'Log', 'Network']) await browser.#ask(`${domain}.enable`);
    return browser;
  }

  constructor(program) {
    // Commands go in through descriptor 3, answers come out of 4. Each ends with a zero byte.
    this.#process = spawn(program, [...FLAGS, `--user-data-dir=${this.#profile}`], {
      stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'],
    });
    let rest = '';
    this.#process.stdio[4].on('data', (bytes) => {
      const messages = (rest + bytes.toString('utf8')).split('\0');
      rest = messages.pop();
      for (const message of messages) this.#take(JSON.parse(message));
    });
  }

  /** @param width - of the window, pixels */
  async open(url, width) {
    await this.#ask('Emulation.setDeviceMetricsOverride', { width, height: 900, deviceScaleFactor: 1, mobile: false });
    await this.#ask('Page.navigate', { url });
  }

  /** Runs an expression in the page. @returns its value */
  async evaluate(expression) {
    const { result } = await this.#ask('Runtime.evaluate', { expression, returnByValue: true });
    return result.value;
  }

  /** Opens all details, as a reader would. @returns the text of the page */
  wholeText() {
    return this.evaluate(
      "document.querySelectorAll('details:not([open]) summary').forEach((each) => each.click()), document.body?.innerText",
    );
  }

  async screenshot(file) {
    const { data } = await this.#ask('Page.captureScreenshot', { captureBeyondViewport: true });
    writeFileSync(file, Buffer.from(data, 'base64'));
  }

  async stop() {
    const ended = new Promise((resolve) => this.#process.once('exit', resolve));
    this.#process.kill('SIGKILL');
    await ended;
    // Its child processes still write for a moment. Unlike `rmSync`, this looks for new files at each try.
    await rm(this.#profile, { recursive: true, force: true, maxRetries: 10 });
  }

  #ask(method, params = {}) {
    const id = this.#nextId++;
    const message = { id, method, params, ...(this.#session === undefined ? {} : { sessionId: this.#session }) };
    this.#process.stdio[3].write(`${JSON.stringify(message)}\0`);
    return new Promise((resolve, reject) => {
      const late = setTimeout(() => reject(new Error(`${method}: no answer`)), ANSWER_MS_MAX);
      this.#open.set(id, ({ result, error }) => {
        clearTimeout(late);
        if (error === undefined) resolve(result);
        else reject(new Error(`${method}: ${error.message}`));
      });
    });
  }

  #take(message) {
    if (message.id !== undefined) {
      this.#open.get(message.id)?.(message);
      this.#open.delete(message.id);
      return;
    }
    const { method, params } = message;
    if (method === 'Network.requestWillBeSent') this.requested.push(params.request.url);
    if (method === 'Runtime.exceptionThrown') this.complaints.push(params.exceptionDetails.text);
    if (method === 'Log.entryAdded' && params.entry.level === 'error') this.complaints.push(params.entry.text);
  }
}
