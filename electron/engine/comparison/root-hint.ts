/** The next step when a login may not read or measure something on a host. */
export const ROOT_HINT = 'Log in as root, or use sudo (--sudo when adding, or "sudo: true" in the system file).';
