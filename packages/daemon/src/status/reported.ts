/** What a view takes from the status of each cosigner. */

import type { Silence } from './silence.js';
import type { NodeJson, RotationJson, StatusJson } from './status.js';

/** The part of a cosigner's status that the view needs. */
export type Reported = Pick<StatusJson, 'cosigner' | 'ready' | 'unready' | 'role' | 'warnings' | 'recent'> & {
  readonly version?: string;
  readonly backup?: StatusJson['backup'];
  readonly badChains?: StatusJson['badChains'];
  readonly chains: readonly (Pick<StatusJson['chains'][number], 'chainId' | 'address' | 'height' | 'round' | 'step'> & {
    readonly nodes: readonly NodeJson[];
    readonly silence?: Silence | null | undefined;
    readonly pause?: StatusJson['chains'][number]['pause'];
    readonly onChain?: StatusJson['chains'][number]['onChain'];
    readonly validator?: StatusJson['chains'][number]['validator'];
    readonly proposals?: StatusJson['chains'][number]['proposals'];
    readonly priority?: string | undefined;
    readonly resetNumber?: number | undefined;
    readonly rotation?: RotationJson | undefined;
  })[];
};

/** What one cosigner says of a chain. */
export type Seen = Reported['chains'][number] & { readonly cosigner: string };
