/** The ranges of settings that are also needed without the schema. */

export const LOG_LEVELS = ['debug', 'info', 'warn', 'error'] as const;
export const LOG_FORMATS = ['json', 'text'] as const;
export const CHAINS_MAX = 256;
