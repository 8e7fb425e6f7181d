/** Entry point of the engine process. The engine is imported dynamically, so the compile cache applies to it. */
import { enableCodeCache } from '../base/tool/code-cache.ts';

enableCodeCache();
(await import('./serve-shell.ts')).serveShell();
