/**
 * Imported before any schema is made. zod would write code for each schema at its first use. The page may not run such code,
 * and a command uses most schemas a few times only: writing it took a sixth of `status`.
 */
import { config } from 'zod';

config({ jitless: true });
