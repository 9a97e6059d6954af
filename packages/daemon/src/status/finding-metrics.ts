/**
 * The findings of the status as metrics. The alerts take from here what hides what, so they have no
 * list of their own (ADR 38).
 */

import { Gauge, type Registry } from 'prom-client';
import { type ConsoleStatus, validatorAddress } from './status.js';

export function createFindingMetrics(registry: Registry): (status: ConsoleStatus) => void {
  const gauge = (name: string, help: string, ...labelNames: string[]): Gauge =>
    new Gauge({ name, help, labelNames, registers: [registry] });
  const checked = gauge('quorumsign_checked', '1 if this cosigner reports findings');
  const shown = gauge(
    'quorumsign_finding',
    'Findings that nothing hides: see quorumsign status',
    'code',
    'chain',
    'validator',
    'cause',
    'kind',
  );
  const hidden = gauge('quorumsign_hidden', '1 while a cause hides the findings with this code', 'code', 'chain');
  const ailing = gauge('quorumsign_sick', '1 while a cosigner is too slow for the chains', 'member', 'cause');
  return ({ findings, chains, sick = [] }) => {
    ailing.reset();
    for (const { name, cause, lasting } of sick) if (lasting) ailing.set({ member: name, cause }, 1);
    shown.reset();
    hidden.reset();
    checked.set(Number(findings !== undefined));
    const keys = new Map(chains.map(({ chainId, publicKey }) => [chainId, publicKey]));
    for (const { code, chainId, reason: cause = '', kind = '', hides, hiddenBy } of findings ?? []) {
      // Another cosigner may name any chain, and labels must not come from the network.
      const isOwn = chainId !== undefined && keys.has(chainId);
      const key = keys.get(chainId ?? '');
      const validator = key === undefined ? '' : validatorAddress(key);
      if (hiddenBy === undefined) shown.inc({ code, chain: isOwn ? chainId : '', validator, cause, kind });
      for (const chain of chainId === undefined ? ['', ...keys.keys()] : [chainId])
        for (const each of hides) hidden.set({ code: each, chain }, 1);
    }
  };
}
