/** The first stage of a runbook. It provides what the commands of the other stages have used. */
import { describeVaultSecret } from '../../../contract/vault.ts';
import type { SecretSpec } from '../../../contract/front-matter.ts';
import { rebuildPath } from '../../runbooks/kit/kit-layout.ts';
import { describePlace } from '../../runbooks/system-file/resolved-targets.ts';
import { printSecret } from './kit-secrets.ts';
import { FUNCTIONS_FILE, type Procedure } from '../../script-writer/procedure.ts';
import { KIT, quote, RAM } from '../../script-writer/shell-syntax.ts';
import { inPhase, StepList, type PrintedStep } from '../../script-writer/printed-step.ts';

export function prepareSteps(procedure: Procedure): PrintedStep[] {
  // An address can use a parameter, so the logins are filled before the parameters are listed.
  const logins = loginSteps(procedure);
  const secrets = secretSteps(procedure);
  const asked = [...procedure.values.asked.values()];
  const steps = [
    ...(procedure.hasFiles ? loadFunctions(procedure).steps : []),
    ...(asked.length === 0 ? [] : new StepList('Set the parameters', { variables: asked }).steps),
    ...logins,
    ...secrets,
  ];
  return [...inPhase('prepare', steps), ...inPhase('select', [...procedure.selections.values()].flat())];
}

function loadFunctions({ runbook: { front } }: Procedure): StepList {
  const list = new StepList('Load the shell functions');
  return list.run(`R=${quote(`${KIT}/${rebuildPath(front.system, front.id)}`)}`, `. "$R"/${FUNCTIONS_FILE}`);
}

function loginSteps(procedure: Procedure): PrintedStep[] {
  const { targets, values, isRebuild, resolver } = procedure;
  const logins = [...targets.logins];
  if (logins.length === 0) return [];
  const list = new StepList(isRebuild ? 'Connect to the new server' : 'Connect to the server');
  list.ask('SSH_KEY', 'the absolute path of your SSH key, or nothing for your SSH agent and default keys', null, {
    scope: 'site',
    isOptional: true,
  });
  for (const [name, { variable, place }] of logins) {
    if (isRebuild) {
      const old = values.show(describePlace(resolver.place(name)));
      list.ask(
        variable,
        `the SSH login of the server that replaces ${old}`,
        'root@203.0.113.20',
        name === procedure.system?.snapshot?.on ? { scope: 'site' } : {},
      );
      continue;
    }
    const login = values.fill(place.ssh);
    const port = values.fill(String(place.port ?? ''));
    list.run(`${variable}=${quote(port === '' ? login : `ssh://${login}:${port}`)}`);
  }
  list.run(...logins.map(([name]) => procedure.line(targets.on(resolver.place(name), ['uname', '-n']))));
  return list.steps;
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
    if ('escrow' in source && source.vault !== undefined)
      return `the ${describeVaultSecret(source.vault)}; restore and unseal Vault first`;
    if ('escrow' in source) return `on the share sheets of the key ${source.escrow}, which say how to reconstruct it`;
    return 'file' in source ? `in ${values.show(source.file)}, once that is restored` : [];
  });
  return `${values.show(prompt)} (${name}) is not in the kit. It is ${places.join(', or ') || 'known to its keeper'}.`;
}

function storeSecret(name: string, print: string): string {
  const file = quote(`${RAM}/${name}`);
  return `[ -s ${file} ] || ${print} > ${file}`;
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
      'They are stored in memory. If the kit lacks one, get it from its share sheets or its keeper, and enter it with: !cat > "$RAM"/NAME',
    )
    .run(...stored.map(({ name }) => storeSecret(name, printSecret(procedure, name))));
  const typed = new StepList('Enter the other secrets')
    .say(...others.map(({ name, spec }) => describeSources(procedure, name, spec)))
    .say(
      'Type each secret, then press Ctrl+D twice. If sheets have lines that start with W, follow them in another terminal, and paste the content of their key.txt.',
    )
    .run(...others.map(({ name }) => storeSecret(name, `{ echo ${quote(`Type ${name}:`)} >&2; cat; }`)));
  return [...(stored.length === 0 ? [] : decrypted.steps), ...(others.length === 0 ? [] : typed.steps)];
}
