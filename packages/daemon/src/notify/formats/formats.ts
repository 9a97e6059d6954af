/** The format of each service. */

import type { Receiver, Service } from '@quorumsign/home';
import type { Call, Message } from '../message.js';
import { discord } from './discord.js';
import { pagerduty } from './pagerduty.js';
import { slack } from './slack.js';
import { telegram } from './telegram.js';

export const FORMATS: Readonly<Record<Service, (message: Message, receiver: Receiver) => Call>> = {
  pagerduty,
  telegram,
  slack,
  discord,
  webhook: (message, { secret }) => ({ url: secret, body: message }),
  heartbeat: (_message, { secret }) => ({ url: secret }),
};
