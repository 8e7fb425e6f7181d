/** The first stage of a runbook. It provides what the commands of the other stages have used. */
import type { SecretSpec } from '../../../contract/front-matter.ts';
import { rebuildPath } from '../../runbooks/kit/kit-layout.ts';
import { describePlace } from '../../runbooks/system-file/resolved-targets.ts';
import { printSecret } from './kit-secrets.ts';
import { FUNCTIONS_FILE, type Procedure } from './procedure.ts';
import { KIT, quote, RAM } from './shell-syntax.ts';
import { StepList, type PrintedStep } from './printed-step.ts';

export function prepareSteps(procedure: Procedure): PrintedStep[] {
  // An address can use a parameter, so the logins are filled before the parameters are listed.
  const logins = loginSteps(procedure);
  const secrets = secretSteps(procedure);
  const asked = [...procedure.values.asked.values()];
  return [
    ...(procedure.hasFiles ? loadFunctions(procedure).steps : []),
    ...(asked.length === 0 ? [] : new StepList('Set the parameters', { variables: asked }).steps),
    ...logins,
    ...secrets,
    ...[...procedure.selections.values()].flat(),
  ];
}

function loadFunctions({ runbook: { front }, targets }: Procedure): StepList {
  const list = new StepList('Load the shell functions');
  list.say(
    `R is the kit's folder for this runbook. Its scripts and ${FUNCTIONS_FILE} are plain shell code that you can read.${targets.isUsed ? ' “on TARGET COMMAND” runs a command on a target, through ssh, its container or kubectl.' : ''}`,
  );
  return list.run(`R=${quote(`${KIT}/${rebuildPath(front.system, front.id)}`)}`, `. "$R"/${FUNCTIONS_FILE}`);
}

function loginSteps(procedure: Procedure): PrintedStep[] {
  const { targets, values, isRebuild, resolver } = procedure;
  const logins = [...targets.logins];
  if (logins.length === 0) return [];
  const list = new StepList(isRebuild ? 'Connect to the new server' : 'Connect to the server');
  list.say("You need an SSH key that the server accepts. The kit has none. For options, set SSH_OPTIONS='-i KEYFILE'.");
  for (const [name, { variable, place }] of logins) {
    if (isRebuild) {
      const old = values.show(describePlace(resolver.place(name)));
      list.ask(variable, `the SSH login of the server that replaces ${old}`, 'root@203.0.113.20');
      continue;
    }
    const login = values.fill(place.ssh);
    const port = values.fill(String(place.port ?? ''));
    list.run(`${variable}=${quote(port === '' ? login : `ssh://${login}:${port}`)}`);
  }
  list.run(...logins.map(([name]) => procedure.line(targets.on(resolver.place(name), ['uname', '-n']))));
  return list.expect("The server's name.").steps;
}

/** The kit has a secret if the laptop could read it. */
const isInKit = ({ sources }: SecretSpec): boolean =>
  sources.some(
    (source) =>
      source !== 'prompt' &&
      !('escrow' in source) &&
      !('file' in source && /\{\{(?:run_dir|place\.)/u.test(source.file)),
  );

function describeSources({ values }: Procedure, name: string, { sources, prompt = name }: SecretSpec): string {
  const places = sources.flatMap((source) => {
    if (source === 'prompt') return [];
    if ('escrow' in source) return `on the share sheets of the key ${source.escrow}, which say how to reconstruct it`;
    return 'file' in source ? `in ${values.show(source.file)}, once that is restored` : [];
  });
  return `${values.show(prompt)} (${name}) is not in the kit. It is ${places.join(', or ') || 'known to its keeper'}.`;
}

function secretSteps(procedure: Procedure): PrintedStep[] {
  const { front, steps } = procedure.runbook;
  const isProduced = (name: string): boolean =>
    steps.some(({ block }) => block.kind === 'secret' && block.secret === name && block.run !== undefined);
  const secrets = [...procedure.values.secrets]
    .filter((name) => !isProduced(name))
    .map((name) => ({ name, spec: front.secrets?.[name] ?? procedure.system?.secrets?.[name] ?? { sources: [] } }));
  const stored = secrets.filter(({ spec }) => isInKit(spec));
  const others = secrets.filter((one) => !stored.includes(one));
  const decrypted = new StepList('Decrypt the secrets')
    .say(
      'They are stored in memory. If the kit lacks one, get it from its share sheets or its keeper, and save it there.',
    )
    .run(...stored.map(({ name }) => `${printSecret(procedure, name)} > ${quote(`${RAM}/${name}`)}`));
  const typed = new StepList('Enter the other secrets')
    .say(...others.map(({ name, spec }) => describeSources(procedure, name, spec)))
    .say(
      'When cat waits for input, type the secret, then press Ctrl+D twice. If sheets have lines that start with W, follow them, and move their key.txt to the same file instead.',
    )
    .run(...others.map(({ name }) => procedure.line({ run: ['cat'], stdout: `${RAM}/${name}` })));
  return [...(stored.length === 0 ? [] : decrypted.steps), ...(others.length === 0 ? [] : typed.steps)];
}
