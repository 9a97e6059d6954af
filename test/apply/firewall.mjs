// The firewall of a test host: a limit on logins, and connections that break. Its rules exist only in
// that host's network namespace.

import { deepEqual, ok } from 'node:assert/strict';
import { spawnSync } from 'node:child_process';

const IPTABLES = 'xtables-legacy-multi iptables';
const LOGIN = 'INPUT -p tcp --dport 22 --syn';

/** @returns a function that takes the rules away again */
function insert(hosts, name, rules) {
  const change = (verb) => hosts.inside(name, rules.map((rule) => `${IPTABLES} ${verb} ${rule}`).join(' && '));
  change('-I');
  return () => change('-D');
}

/**
 * The rules of `ufw limit ssh`, which reject the sixth connection in 30 s. The count lasts from one
 * command to the next. The test's own looks in between are not counted.
 */
export class LoginLimit {
  #limited = new Set();

  constructor(hosts) {
    this.hosts = hosts;
  }

  async during(command) {
    const undo = [...this.hosts.all.keys()].map((name) => this.#enforce(name));
    try {
      return await command();
    } finally {
      for (const each of undo) each();
    }
  }

  /** The control: without it, a rule that matches nothing would pass. */
  assertLocksOut(name) {
    const { hosts } = this;
    const undo = this.#enforce(name);
    hosts.inside(name, 'echo / >/proc/net/xt_recent/DEFAULT');
    const logIn = () => spawnSync('ssh', ['-F', hosts.sshConfig, `root@${name}`, 'true']).status;
    deepEqual(Array.from({ length: 6 }, logIn), [0, 0, 0, 0, 0, 255], 'the limit rejects the sixth login');
    undo();
  }

  #enforce(name) {
    // This rule does nothing, but the kernel keeps the count only while some rule reads it.
    if (!this.#limited.has(name)) insert(this.hosts, name, [`${LOGIN} -m recent --rcheck`]);
    this.#limited.add(name);
    const rules = ['--update --seconds 30 --hitcount 6 -j REJECT', '--set'].map((each) => `${LOGIN} -m recent ${each}`);
    return insert(this.hosts, name, rules);
  }
}

function ofOpenLogins(hosts, name, pattern) {
  const found = hosts.inside(name, 'ss -Htnp state established sport 22').match(pattern);
  ok(found, `${name} has a login to cut`);
  return found;
}

/** Both ends see at once that the connection is gone. */
export function closeLogins(hosts, name) {
  hosts.inside(name, `kill -KILL ${ofOpenLogins(hosts, name, /(?<=pid=)\d+/g).join(' ')}`);
}

/** As a router that has forgotten the open connections. New ones work. @returns the repair */
export function silenceLogins(hosts, name) {
  const ports = ofOpenLogins(hosts, name, /(?<=:)\d{4,5}\b/g);
  const rules = ports.flatMap((port) => [
    `INPUT -p tcp --dport 22 --sport ${port} -j DROP`,
    `OUTPUT -p tcp --sport 22 --dport ${port} -j DROP`,
  ]);
  return insert(hosts, name, rules);
}

/** @returns the repair */
export function refuseLogins(hosts, name) {
  return insert(hosts, name, [`${LOGIN} -j REJECT`]);
}

/** Its cosigner hears nothing from the others. @returns the repair */
export function cutOffPeers(hosts, name) {
  return insert(hosts, name, ['INPUT -p tcp --dport 7070 -j DROP', 'INPUT -p tcp --sport 7070 -j DROP']);
}
