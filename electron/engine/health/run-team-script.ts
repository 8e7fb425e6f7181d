/** Runs a provisioning or DNS script on this laptop. It keeps the user's home folder, with its profiles and kubeconfig. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ScriptReference } from '../../contract/team-scripts.ts';
import { attempt } from '../base/platform/attempt.ts';
import { createRedactor } from '../base/secrets/create-redactor.ts';
import type { SecretHandle } from '../base/secrets/secret.ts';
import { lastWords } from '../base/tool/last-words.ts';
import type { RunTool, StoredOutput, ToolOutcome, ToolRequest } from '../base/tool/tool.ts';
import { filesOfScript, secretsOfScript, writeScriptInput } from './script-input.ts';
import { type StoredScript, unpackScript } from './stored-script.ts';

export interface ScriptRun extends Pick<ToolRequest, 'cwd' | 'env' | 'marker' | 'output'> {
  reference: ScriptReference;
  /** The value of its secret, or null if no source has it. */
  stored: Uint8Array | null;
  /** Without it, the script gets a temporary folder. */
  folder?: string;
  /** Files through which the script gets or gives data, keyed by the variable that has their path. */
  exchange: Readonly<Record<string, { name: string; content: string }>>;
  /** They are masked in its output, like its own variables. */
  secrets: readonly SecretHandle[];
  runTool: RunTool;
  signal: AbortSignal;
  print(text: string): void;
}

export interface ScriptResult {
  /** Null if it has exited with 0. */
  problem: string | null;
  output?: StoredOutput;
}

function writeInput({ reference, folder, exchange }: ScriptRun, script: StoredScript): Buffer {
  const preparation = [
    folder === undefined ? ['enter_temporary_folder'] : ['enter_folder', folder],
    ...Object.entries(exchange).flatMap(([variable, { name, content }]) => [
      ['write', name, Buffer.from(content).toString('base64')],
      ['export_path', variable, name],
    ]),
  ];
  return writeScriptInput(reference, script, preparation);
}

/** They are secrets. One that the script has changed stays, because it may be the only record of what was created. */
function removeGivenFiles({ reference, folder }: ScriptRun, script: StoredScript): void {
  if (folder === undefined) return;
  for (const [name, content] of Object.entries(filesOfScript(reference, script))) {
    const path = join(folder, name);
    if (attempt(() => readFileSync(path, 'base64')) === content) rmSync(path);
  }
}

function describeFailure({ script }: ScriptReference, { how, stages, stdout, stderr }: ToolOutcome): string {
  if (how !== 'exited') return `The script ${script} was stopped.`;
  const lacking = /^needs (.+)/u.exec(stdout.text)?.[1];
  if (lacking !== undefined) return `The script ${script} needs ${lacking}, which this laptop lacks.`;
  const last = stdout.truncated ? '' : lastWords(`${stdout.text}\n${stderr.text}`);
  const quoted = last === '' ? '' : `: “${last}”`;
  return `The script ${script} exited with code ${stages[0]?.exitCode ?? '?'}${quoted}.`;
}

/** There is no time limit, because provisioning can take an hour. The user can stop it. */
export async function runTeamScript(run: ScriptRun): Promise<ScriptResult> {
  const { reference, stored, cwd, env, marker, output, signal } = run;
  if (stored === null)
    return {
      problem: `The script ${reference.script} is in the credential store or the kit, which is locked or lacks it.`,
    };
  const script = unpackScript(stored, reference.sha256);
  if (script === null)
    return {
      problem: `The stored script ${reference.script} is not the one that the system file names. Set it again.`,
    };
  const redactor = createRedactor([...run.secrets, ...secretsOfScript(script)], env);
  const decoder = new TextDecoder();
  try {
    const outcome = await run.runTool({
      stages: [['sh', '-s']],
      stdin: { bytes: writeInput(run, script) },
      cwd,
      env,
      marker,
      output,
      signal,
      redactor,
      okExitCodes: [0],
      endsLeftovers: true,
      onOutput: (bytes) => run.print(decoder.decode(bytes, { stream: true })),
    });
    return { problem: outcome.ok ? null : describeFailure(reference, outcome), output: outcome.output };
  } finally {
    redactor.forget();
    removeGivenFiles(run, script);
  }
}
