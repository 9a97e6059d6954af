/** Metrics of what a chain's SDK modules say of the validator. What is not known has no series. */

import { Gauge, type Registry } from 'prom-client';
import { type ConsoleStatus, validatorAddress } from './status.js';

const STATES = ['active', 'jailed', 'tombstoned', 'inactive', 'unregistered', 'unknown'];

export function createValidatorMetrics(registry: Registry): (status: ConsoleStatus) => void {
  const gauge = (name: string, help: string, ...more: string[]): Gauge =>
    new Gauge({ name, help, labelNames: ['chain', 'validator', ...more], registers: [registry] });
  const gauges = {
    info: gauge('quorumsign_validator_info', 'Always 1, with the names of the validator', 'valcons', 'moniker'),
    state: gauge('quorumsign_validator_state', '1 for the state that the chain gives the validator', 'state'),
    window: gauge('quorumsign_slashing_window_blocks', 'Length of the slashing window'),
    missed: gauge('quorumsign_slashing_missed_blocks', 'Missed blocks in the slashing window'),
    left: gauge('quorumsign_slashing_blocks_left', 'Blocks that the validator can still miss without being jailed'),
    untilJail: gauge('quorumsign_seconds_until_jail', 'Time until jail at the recent rate of misses'),
    jailedUntil: gauge('quorumsign_jailed_until_timestamp_seconds', 'From when unjailing works'),
    upgrade: gauge('quorumsign_upgrade_height', 'Height of the planned upgrade', 'name'),
  };
  return ({ chains }) => {
    for (const each of Object.values(gauges)) each.reset();
    for (const { chainId, publicKey, validator } of chains) {
      if (publicKey === undefined || validator === undefined) continue;
      const labels = { chain: chainId, validator: validatorAddress(publicKey) };
      const { valcons, moniker, jailedUntil, slashing, upgrade } = validator;
      gauges.info.set({ ...labels, valcons: valcons ?? '', moniker: moniker ?? '' }, 1);
      for (const state of STATES) gauges.state.set({ ...labels, state }, Number(state === validator.state));
      if (jailedUntil !== null) gauges.jailedUntil.set(labels, Date.parse(jailedUntil) / 1000);
      if (upgrade !== null) gauges.upgrade.set({ ...labels, name: upgrade.name }, Number(upgrade.height));
      if (slashing === null) continue;
      gauges.window.set(labels, slashing.window);
      gauges.missed.set(labels, slashing.missed);
      gauges.left.set(labels, slashing.left);
      if (slashing.untilJailMs !== null) gauges.untilJail.set(labels, slashing.untilJailMs / 1000);
    }
  };
}
