// `npm run build` rebuilds every bundle that is out of date.
import { ALL, ensureBuilt } from './build.mjs';
import { ensureInstalled } from './install.mjs';

await ensureInstalled();
await ensureBuilt(ALL);
