/** An alert event of PagerDuty's Events API v2. */

import type { Receiver } from '@quorumsign/home';
import type { Call, Message } from '../message.js';
import { cut, headlineOf } from './text.js';

const SUMMARY_LENGTH_MAX = 1024;

export function pagerduty(message: Message, { secret, api }: Receiver): Call {
  const { key, state, wakes, cluster, cosigner, code, chainIds, detail, next } = message;
  const url = `${api}/v2/enqueue`;
  const event = { routing_key: secret, dedup_key: key };
  if (state === 'resolved') return { url, body: { ...event, event_action: 'resolve' } };
  const payload = {
    summary: cut(headlineOf(message), SUMMARY_LENGTH_MAX),
    source: cluster,
    severity: wakes ? 'critical' : 'warning',
    class: code,
    custom_details: { detail, next, chainIds, cosigner },
  };
  return { url, body: { ...event, event_action: 'trigger', payload } };
}
