/**
 * The CEL library builds its function tables when it is loaded, although few commands evaluate a condition. The build
 * (scripts/vite.engine.config.ts) replaces this module with one that loads it on the first call.
 */
import * as cel from '@marcbachmann/cel-js';

export function loadCel(): typeof cel {
  return cel;
}
