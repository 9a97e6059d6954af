/** Parses `HOST:PORT` for all packages. It resolves no name. */

export interface HostPort {
  /** Without brackets. */
  readonly host: string;
  /** 0 to 65535. Only a listener can use 0, which picks a free port. */
  readonly port: number;
}

const PORT_MAX = 65_535;
const PORT_DIGITS_MAX = 5;
const NAME = /^[A-Za-z0-9._-]+$/;

/**
 * What may stand in brackets. Each rule is released, and can become neither narrower nor wider:
 * release 0.4.0 must accept the same configuration, and the same change of epoch.
 */
const IPV6 = {
  'no-zone': /^[0-9A-Fa-f:.]+$/,
  'numbered-zone': /^[0-9A-Fa-f:.%]+$/,
  'named-zone': /^[0-9A-Fa-f:.]+(?:%[A-Za-z0-9_.-]+)?$/,
};

/**
 * @param hosts - `any` is for an address from a program. The host is then all before the last colon,
 *   so it may be empty, or an IPv6 address without brackets
 */
export function parseHostPort(
  text: string,
  hosts: keyof typeof IPV6 | 'any' = 'no-zone',
): HostPort | { readonly problem: 'malformed' | 'port-too-high' } {
  const colon = text.lastIndexOf(':');
  const digits = text.slice(colon + 1);
  if (colon < 0 || !/^[0-9]+$/.test(digits)) return { problem: 'malformed' };
  const hasBrackets = text.startsWith('[') && text[colon - 1] === ']';
  const host = hasBrackets ? text.slice(1, colon - 1) : text.slice(0, colon);
  if (hosts !== 'any') {
    const pattern = hasBrackets ? IPV6[hosts] : NAME;
    if (!pattern.test(host) || digits.length > PORT_DIGITS_MAX) return { problem: 'malformed' };
  }
  const port = Number(digits);
  return port > PORT_MAX ? { problem: 'port-too-high' } : { host, port };
}

/** For an address from a program. It never throws, because the attempt to connect or listen reports a bad one. */
export function splitAddress(address: string): HostPort {
  const parsed = parseHostPort(address, 'any');
  return 'problem' in parsed ? { host: address, port: Number.NaN } : parsed;
}

/** The id in `tcp://ID@HOST:PORT`. That is the address of a relay, because a node of CometBFT keeps no identity. */
export function pinnedIdOf(address: string): string | undefined {
  return /^(?:tcp:\/\/)?([0-9a-f]{40})@/i.exec(address)?.[1]?.toLowerCase();
}
