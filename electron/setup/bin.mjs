#!/usr/bin/env node
// `blackstart` as npm installs it. The Node that starts this may be too old for the engine; Linux gets one with the package.
// Installations keep a link to this path, so the file must not move.
import { runCommandLine } from '../../scripts/run-child.mjs';

process.exitCode = await runCommandLine(process.argv.slice(2));
