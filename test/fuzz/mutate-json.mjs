// Alters one place of a JSON value. The result is still JSON, so it gets past the parser.

const VALUES = [
  ...[null, true, false, [], {}, [null], [[]], { toString: null, valueOf: null }],
  ...[0, -1, 1, 2, 3, 0.5, 2 ** 31, 2 ** 32, 2 ** 53, 1e308],
  ...['', '0', '1', '-1', '1e3', '0x10', '9'.repeat(18), '9'.repeat(19), '9'.repeat(400)],
  ...['__proto__', '..', '/', '\0', '\ud800', 'A'.repeat(64), 'A'.repeat(5000)],
  ...['0000-01-01T00:00:00Z', '0001-01-01T00:00:00+23:59', '9999-12-31T23:59:59-23:59', '2024-02-31T24:00:00Z'],
];

export function mutateJson(random, value) {
  const root = { value: structuredClone(value) };
  const places = placesIn(root);
  const [parent, key] = random.pick(places);
  const [otherParent, otherKey] = random.pick(places);
  const old = parent[key];
  parent[key] = random.weighted([
    [8, () => structuredClone(random.pick(VALUES))],
    [1, () => undefined],
    [2, () => structuredClone(otherParent[otherKey])],
    [1, () => [old, old].flat()],
    [2, () => (typeof old === 'string' ? old.slice(random.below(3), random.below(old.length + 1)) : [old])],
  ])();
  return root.value ?? null;
}

function placesIn(value) {
  if (typeof value !== 'object' || value === null) return [];
  return Object.keys(value).flatMap((key) => [[value, key], ...placesIn(value[key])]);
}
