#!/usr/bin/env node
// Entry point of `blackstart` when installed from npm.
// Existing installations link to this path, so do not move this file.
import { runCommandLine } from '../../scripts/run-child.mjs';

process.exitCode = await runCommandLine(process.argv.slice(2));
