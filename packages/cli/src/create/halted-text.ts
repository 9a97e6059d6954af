/** The advice for a chain that commits no block without this validator (`docs/operation/moving-a-validator.md`). */

export const IF_CHAIN_HALTS = `If the chain halts without this validator, give resume the old signer's state file with --state, before the node starts.
   For tmkms or Horcrux, stop it in order and add --stopped-cleanly: see docs/operation/moving-a-validator.md.`;
