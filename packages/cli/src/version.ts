/** The version of this program, the same as in its package.json. */
export const VERSION = '0.4.0';
