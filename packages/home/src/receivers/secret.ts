/** Checks what an operator has pasted into a file. No answer repeats any of it. */

import type { Service } from './services.js';

/** @param secret - without the white space around it */
export function secretProblem(service: Service, secret: string): string | undefined {
  if (service === 'pagerduty')
    return /^[a-z0-9]{32}$/i.test(secret)
      ? undefined
      : 'the file must hold only the integration key for the Events API v2, which has 32 characters';
  if (service === 'telegram')
    return /^\d+:[\w-]+$/.test(secret) ? undefined : "the file must hold only the bot's token, such as 123456:ABC-DEF";
  return /^https?:\/\/\S+$/i.test(secret) && URL.canParse(secret)
    ? undefined
    : 'the file must hold only one URL, which begins with https:// or http://';
}
