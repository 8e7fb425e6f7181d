// Runs the dependency rule, and fails if too few modules were analysed for the result to be trusted.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cruise } from 'dependency-cruiser';
import { config, SCOPE } from './dependency-rule.config.mjs';

const OURS = /\.(ts|tsx)$/;
const NO_CIRCLES = { name: 'no-circles', comment: 'Circular imports are not allowed.' };

function countModules(folder) {
  let count = 0;
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    if (entry.isDirectory() && entry.name !== 'node_modules') count += countModules(join(folder, entry.name));
    else if (entry.isFile() && OURS.test(entry.name)) count += 1;
  }
  return count;
}

/** Returns the imports that close a cycle. dependency-cruiser's own rule searches the whole graph for every import. */
function findCycles(modules) {
  const checked = modules.filter(({ source }) => /^(electron|renderer|scripts)\//.test(source));
  const unvisited = new Map(checked.map(({ source, dependencies }) => [source, dependencies]));
  const importers = new Set();
  const violations = [];
  const visit = (from) => {
    const dependencies = unvisited.get(from) ?? [];
    unvisited.delete(from);
    importers.add(from);
    for (const { resolved: to } of dependencies) {
      if (importers.has(to)) violations.push({ rule: NO_CIRCLES, from, to });
      else visit(to);
    }
    importers.delete(from);
  };
  for (const { source } of checked) visit(source);
  return violations;
}

/**
 * @param {string} root The folder that contains the `SCOPE` folders.
 * @returns {Promise<{read: number, present: number, violations: {rule: string, from: string, to: string}[]}>}
 */
export async function checkDependencies(root) {
  const options = {
    baseDir: root,
    ruleSet: config,
    validate: true,
    skipAnalysisNotInRules: true,
    tsPreCompilationDeps: true,
    doNotFollow: { path: 'node_modules' },
    exclude: { path: '/node_modules/.*/node_modules/|^build/' },
    enhancedResolveOptions: { extensions: ['.ts', '.tsx', '.mts', '.mjs', '.js', '.json'] },
  };
  const { output } = await cruise(SCOPE, options);
  const read = output.modules.filter(
    ({ source }) => OURS.test(source) && SCOPE.some((folder) => source.startsWith(`${folder}/`)),
  ).length;
  const present = SCOPE.reduce((sum, folder) => sum + countModules(join(root, folder)), 0);
  const violations = [...output.summary.violations, ...findCycles(output.modules)];
  return {
    read,
    present,
    violations: violations.map(({ rule, from, to }) => ({ rule: rule.name, from, to })),
  };
}

async function report(root) {
  const { read, present, violations } = await checkDependencies(root);
  const rules = [...config.forbidden, NO_CIRCLES];
  for (const { rule, from, to } of violations)
    process.stderr.write(`${from} → ${to}: ${rule} (${rules.find(({ name }) => name === rule)?.comment ?? ''})\n`);
  if (read < present)
    process.stderr.write(`only ${read} of ${present} modules were read, so the result is not reliable\n`);
  process.stderr.write(`dependency rule: ${read} modules read, ${violations.length} violations\n`);
  return read >= present && violations.length === 0;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  process.exitCode = (await report(fileURLToPath(new URL('..', import.meta.url)))) ? 0 : 1;
}
