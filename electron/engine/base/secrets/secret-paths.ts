/** The files in which this process holds a secret for a program right now. Only these are ever sent along to another host. */
export const secretPaths = new Set<string>();
