/** The part of fs-native-extensions that is used here. The package has no types of its own. */
declare module 'fs-native-extensions' {
  /**
   * Takes an exclusive lock on an open file.
   *
   * @returns false if another opening of the file holds it
   */
  export function tryLock(fd: number): boolean;
}
