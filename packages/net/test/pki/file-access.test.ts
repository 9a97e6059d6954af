import { describe, expect, it } from 'vitest';
import { hasOtherMembers, isOpenToOthers } from '../../src/pki/file-access.js';

const OURS = 1000;
const THEIRS = 1001;
const ROOT = 0;
/** The `fsGroup` of a pod. */
const VOLUME = 2000;
/** A group that this process shares with other users. */
const USERS = 100;
const user = { uid: OURS, groups: [OURS, VOLUME, USERS] };

type Case = [string, { mode: number; uid: number; gid: number }, 'secret' | 'public', number | undefined];

describe('a file is not open to others', () => {
  it.each<Case>([
    ['with mode 0600', { mode: 0o600, uid: OURS, gid: USERS }, 'secret', undefined],
    ['as a secret that Kubernetes mounts', { mode: 0o440, uid: ROOT, gid: VOLUME }, 'secret', undefined],
    ['as root gives it to our group', { mode: 0o640, uid: ROOT, gid: VOLUME }, 'secret', undefined],
    ['in a volume with fsGroup, although we made it', { mode: 0o660, uid: OURS, gid: VOLUME }, 'secret', VOLUME],
    ['in such a volume, made under an earlier user id', { mode: 0o660, uid: THEIRS, gid: VOLUME }, 'secret', VOLUME],
    ['when others may read what is public', { mode: 0o644, uid: OURS, gid: USERS }, 'public', undefined],
  ])('%s', (_name, found, kind, volumeGroup) => {
    expect(isOpenToOthers(found, { kind, user, volumeGroup })).toBe(false);
  });
});

describe('a file is open to others', () => {
  it.each<Case>([
    [
      'when everybody may read it, even in a volume with fsGroup',
      { mode: 0o664, uid: ROOT, gid: VOLUME },
      'secret',
      VOLUME,
    ],
    ['when a group that we share may read our own file', { mode: 0o640, uid: OURS, gid: USERS }, 'secret', undefined],
    [
      'when another user gives it to a group that we share',
      { mode: 0o640, uid: THEIRS, gid: USERS },
      'secret',
      undefined,
    ],
    ["when a group that is not ours may read root's file", { mode: 0o640, uid: ROOT, gid: 50 }, 'secret', undefined],
    ['when its group is not that of its volume', { mode: 0o640, uid: OURS, gid: USERS }, 'secret', VOLUME],
    [
      'when a group that we share may write what is public',
      { mode: 0o664, uid: OURS, gid: USERS },
      'public',
      undefined,
    ],
    ['when everybody may write what is public', { mode: 0o646, uid: OURS, gid: OURS }, 'public', undefined],
  ])('%s', (_name, found, kind, volumeGroup) => {
    expect(isOpenToOthers(found, { kind, user, volumeGroup })).toBe(true);
  });

  it("when root runs this process, and root's group may read its file", () => {
    const found = { mode: 0o640, uid: ROOT, gid: ROOT };
    expect(isOpenToOthers(found, { kind: 'secret', user: { uid: ROOT, groups: [ROOT] } })).toBe(true);
  });
});

describe('a group has other members', () => {
  const users = ['root:x:0:0', 'signer:x:1000:1000', 'alice:x:1001:1001', 'bob:x:1002:3000'].map((line) =>
    line.split(':'),
  );
  const groups = ['signer:x:1000:', 'users:x:100:signer,alice', 'own:x:2001:signer'].map((line) => line.split(':'));
  it.each([
    ['a group without a name', VOLUME, false],
    ['our own', OURS, false],
    ['one that lists only us', 2001, false],
    ['one that lists another', USERS, true],
    ['the first group of another', 3000, true],
  ])('%s: %s', (_name, gid, expected) => {
    expect(hasOtherMembers(gid, OURS, { groups, users })).toBe(expected);
  });
});
