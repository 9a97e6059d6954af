/** A line of the view. */
export interface Line {
  readonly name: string;
  /** Nobody has to do anything. */
  readonly isFine: boolean;
  /** It is fine, but no success: a state that the operator chose, or one that passes. */
  readonly isNeutral?: boolean;
  readonly words: string;
}
