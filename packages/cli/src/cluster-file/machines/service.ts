/** Where a cosigner lives under systemd, as in docs/separate-administrators.md#the-service. */

export const SERVICE = 'quorumsign';
export const SERVICE_HOME = '/var/lib/quorumsign';
export const PROGRAM = '/usr/bin/quorumsign';
export const UNIT = `/etc/systemd/system/${SERVICE}.service`;
