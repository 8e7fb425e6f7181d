/**
 * Paths of the secret files that this process currently provides to programs. Only these files are ever forwarded to a
 * remote host.
 */
export const secretPaths = new Set<string>();
