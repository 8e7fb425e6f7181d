/** Tells from its arguments where a command runs. */
import { hasSshTarget } from '../../../base/tool/ssh/ssh-stage.ts';

export const entersLocalSandbox = (argv: readonly string[]): boolean => argv[1]?.endsWith('/enter') === true;

/** True for an SSH host, and for the sandbox that stands in for one. */
export const reachesHost = (argv: readonly string[] = []): boolean => entersLocalSandbox(argv) || hasSshTarget(argv);
