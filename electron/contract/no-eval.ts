/**
 * Disables zod's code generation, and must be imported before any schema is created. The renderer is not allowed to run
 * generated code, and a command uses most schemas only a few times: generating the code took a sixth of the run time of
 * `status`.
 */
import { config } from 'zod';

config({ jitless: true });
