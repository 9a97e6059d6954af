export function isInMemory(directory: string): boolean;
