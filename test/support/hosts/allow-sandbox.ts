/** A user namespace can only mount these if they are visible without masks, as they are outside a container. */
export const ALLOW_SANDBOX = `mkdir -m 700 /run/whole; for kind in proc sysfs; do mkdir /run/whole/$kind; mount -t $kind none /run/whole/$kind; done`;
