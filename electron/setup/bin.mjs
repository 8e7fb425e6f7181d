#!/usr/bin/env node
// `blackstart` as npm installs it. The Node that starts this may be too old for the engine; Linux gets one with the package.
// Installations keep a link to this path, so the file must not move.
import { findNode } from '../../scripts/node.mjs';
import { CLI } from '../../scripts/places.mjs';
import { runChild } from '../../scripts/run-child.mjs';

const { NODE_OPTIONS: _, ...env } = process.env;
const [node, words] = [findNode(), ['--no-warnings', CLI, ...process.argv.slice(2)]];
if (process.platform !== 'win32') process.execve?.(node, [node, ...words], env);
process.exitCode = await runChild(node, words, { env });
