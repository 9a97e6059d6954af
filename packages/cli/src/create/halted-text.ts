/** The advice for a chain that commits no block without this validator (`docs/operation/moving-a-validator.md`). */

export const IF_CHAIN_HALTS = `If the chain halts without this validator, give resume the node's own state file with --state, before the node starts.
   A floor at the halted height keeps the chain halted. --floor, and the state of tmkms or Horcrux, can give such a floor:
   see docs/operation/moving-a-validator.md.`;
