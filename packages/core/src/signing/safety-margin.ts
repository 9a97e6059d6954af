/**
 * How many cosigners may lie, be cloned or be rolled back before two signatures become possible.
 * Any two sets that can sign have one member more than this in common.
 */
export function safetyMargin(threshold: number, members: number): number {
  return 2 * threshold - members - 1;
}
