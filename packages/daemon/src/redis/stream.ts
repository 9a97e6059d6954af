/** The keys of a stream, and the script that adds to it. */

export interface StreamOptions {
  /** Its key. Letters, digits, `.`, `:`, `_` and `-`. */
  readonly stream: string;
  /** The names of the cluster and of the cosigner. They are in each event. */
  readonly cluster: string;
  readonly cosigner: string;
}

/** In a Redis Cluster, the braces bring all keys of a stream to the same server. */
export function keysOf(stream: string): { readonly stream: string; readonly sent: string; readonly signed: string } {
  return { stream, sent: `{${stream}}:sent`, signed: `{${stream}}:signed` };
}

/**
 * Adds events, if everything before them is there. A script is one step for Redis. So the events
 * and the place are written together or not at all, also if the answer is lost.
 *
 * Keys: of {@link keysOf}. Arguments: cluster, cosigner, history, place before, place after,
 * maximal length, number of events, the events; then field, order and event of each chain's highest
 * signed message. Returns 1, or 0 if the place before is another one.
 */
export const ADD = `
if (redis.call('HGET', KEYS[2], ARGV[3]) or '') ~= ARGV[4] then return 0 end
local last = 7 + tonumber(ARGV[7])
for at = 8, last do
  redis.call('XADD', KEYS[1], 'MAXLEN', '~', ARGV[6], '*', 'cluster', ARGV[1], 'cosigner', ARGV[2], 'event', ARGV[at])
end
redis.call('HSET', KEYS[2], ARGV[3], ARGV[5])
for at = last + 1, #ARGV, 3 do
  local before = redis.call('HGET', KEYS[3], ARGV[at]) or ''
  if string.sub(before, 1, #ARGV[at + 1]) < ARGV[at + 1] then
    redis.call('HSET', KEYS[3], ARGV[at], ARGV[at + 1] .. ' ' .. ARGV[at + 2])
  end
end
return 1
`;
