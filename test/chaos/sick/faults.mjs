// How each lasting fault is made. All but `no-answers` come from outside the process, so every signer
// gets the same. A fault takes the cluster and a cosigner's name, and returns the function that heals it.

import { sleep } from '../../support/patience.mjs';
import { useTestBuild } from '../machines.mjs';
import { NODES } from './hosts.mjs';

/** Each way, so a round trip takes 300 ms. */
const FAR = { delayMs: 150 };
const LOSSY = { lossPercent: 20 };
const CUT = { lossPercent: 100 };

const freeze = ({ hosts }, name, isOn) => hosts.setFrozen(name, isOn);
const stop = ({ processes }, name, isOn) => processes.get(name)?.kill(isOn ? 'SIGSTOP' : 'SIGCONT');

export const FAULTS = {
  'slow-disk': steady(({ hosts }, name, isOn) => hosts.setSlow(name, isOn)),
  'hung-disk': steady(freeze),
  'stuttering-disk': recurring(freeze, { onMs: 1500, offMs: 2500 }),
  'starved-cpu': recurring(stop, { onMs: 480, offMs: 20 }),
  stopped: steady(stop),
  'far-link': links({ inward: FAR, outward: FAR }),
  'far-machine': links({ inward: FAR, outward: FAR, more: [NODES] }),
  'deaf-link': links({ inward: CUT }),
  'mute-link': links({ outward: CUT }),
  'lossy-link': links({ inward: LOSSY, outward: LOSSY }),
  'lossy-machine': links({ inward: LOSSY, outward: LOSSY, more: [NODES] }),
  'no-answers': steady((cluster, name, isMute) => useTestBuild(cluster, name, { isMute })),
};

function steady(set) {
  return async (cluster, name) => {
    await set(cluster, name, true);
    return () => set(cluster, name, false);
  };
}

function recurring(set, { onMs, offMs }) {
  return (cluster, name) => {
    let isHealed = false;
    const cycles = (async () => {
      while (!isHealed) {
        await set(cluster, name, true);
        await sleep(onMs);
        await set(cluster, name, false);
        await sleep(offMs);
      }
    })();
    return () => {
      isHealed = true;
      return cycles;
    };
  };
}

function links({ inward = undefined, outward = undefined, more = [] }) {
  return steady(({ hosts }, name, isOn) => {
    for (const other of [...hosts.names, ...more]) {
      if (inward !== undefined) hosts.setLink(other, name, isOn ? inward : {});
      if (outward !== undefined) hosts.setLink(name, other, isOn ? outward : {});
    }
  });
}
