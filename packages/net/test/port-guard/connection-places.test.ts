import { EventEmitter } from 'node:events';
import { expect, it } from 'vitest';
import { ConnectionPlaces, peerKey } from '../../src/port-guard/connection-places.js';

let port = 1;

class Socket extends EventEmitter {
  readonly remotePort = port++;
  readonly remoteAddress: string;
  isOpen = true;

  constructor(remoteAddress: string) {
    super();
    this.remoteAddress = remoteAddress;
  }

  destroy(): void {
    this.isOpen = false;
    this.emit('close');
  }
}

function setUp(max: number) {
  const left: string[] = [];
  const places = new ConnectionPlaces(max, (from) => left.push(from));
  const come = (from: string) => {
    const socket = new Socket(from);
    places.take(socket);
    return socket;
  };
  return { places, come, left };
}

it('no connection has to go while there are free places, and a closed connection frees its place', () => {
  const { come, left } = setUp(2);
  const [first, second] = [come('a'), come('a')];
  first.destroy();
  const third = come('a');
  expect([second.isOpen, third.isOpen, left]).toEqual([true, true, []]);
});

it('the oldest connection goes when a new one needs its place', () => {
  const { come, left } = setUp(2);
  const sockets = [come('a'), come('a'), come('a')];
  expect(sockets.map(({ isOpen }) => isOpen)).toEqual([false, true, true]);
  expect(left).toEqual(['a']);
});

it('the address with the most connections loses one, even if another address has an older one', () => {
  const { come, left } = setUp(4);
  const honest = come('honest');
  for (let times = 0; times < 100; times++) come('stranger');
  expect(honest.isOpen).toBe(true);
  expect(new Set(left)).toEqual(new Set(['stranger']));
});

it('a connection that has proved who it is stays, and if all have, the new one goes', () => {
  const { places, come } = setUp(2);
  const sockets = [come('a'), come('b')];
  for (const each of sockets) places.prove(peerKey(each));
  const newcomer = come('c');
  expect([...sockets, newcomer].map(({ isOpen }) => isOpen)).toEqual([true, true, false]);
});

it('one address cannot prove all places, so it cannot block others', () => {
  const { places, come } = setUp(8);
  const prove = (from: string) => {
    const socket = come(from);
    places.prove(peerKey(socket));
    return socket;
  };
  const honest = prove('honest');
  const greedy = Array.from({ length: 100 }, () => prove('greedy'));
  const newcomer = come('newcomer');
  expect([honest.isOpen, newcomer.isOpen]).toEqual([true, true]);
  expect(greedy.slice(0, 3).map(({ isOpen }) => isOpen)).toEqual([true, true, false]);
});
