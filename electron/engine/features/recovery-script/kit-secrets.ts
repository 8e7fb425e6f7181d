/**
 * Finds a secret in the kit. If two values compete for one path, the kit numbers them, so only its `contents.json`
 * knows which is which.
 */
import { dirname } from 'node:path';
import type { Runbook } from '../../../contract/runbook.ts';
import { sourcesOf } from '../../detection/recognise/recognise-named.ts';
import { valuesFilledInto } from '../../base/shell/template.ts';
import { KIT_PATHS, secretPath, storageSecretPath } from '../../runbooks/kit/kit-layout.ts';
import { decrypt, type Procedure } from '../../script-writer/procedure.ts';
import { hasVariable, KIT, quoteAll } from '../../script-writer/shell-syntax.ts';
import { isRepositoryAddress } from '../../../contract/repository-address.ts';

/** The same text can mean something else in another folder, or with other defaults. */
const meaningOf = ({ front, path }: Runbook, written: unknown): string =>
  JSON.stringify([written, dirname(path), valuesFilledInto(written).map((name) => front.params?.[name]?.default)]);

const differ = (meanings: readonly string[]): boolean => new Set(meanings).size > 1;

function printListed(procedure: Procedure, list: string, condition: string): string {
  const system = JSON.stringify(procedure.runbook.front.system);
  const filter = `.${list}[] | select(.system == ${system} and ${condition}).file`;
  const lookUp = procedure.line(['jq', '-r', filter, `${KIT}/${KIT_PATHS.contents}`]);
  return `${quoteAll(decrypt(`${KIT}/`))}"$(${lookUp})"`;
}

/** Returns the command that prints a secret of the runbook. */
export function printSecret(procedure: Procedure, name: string): string {
  const { system, id } = procedure.runbook.front;
  const meanings = procedure.facts.runbooks.flatMap((one) => {
    const sources = one.front.secrets?.[name]?.sources;
    return sources === undefined ? [] : meaningOf(one, sources);
  });
  return differ(meanings)
    ? printListed(procedure, 'secrets', `.name == "${name}" and any(.runbooks[]; . == "${id}")`)
    : procedure.line(decrypt(`${KIT}/${secretPath(system, name)}`));
}

/** Returns the command that prints the credentials for a backup's address, as the system file has it. */
export function printStorageSecret(procedure: Procedure, at: string): string {
  const { system } = procedure.runbook.front;
  const path = storageSecretPath(system, at);
  const meanings = procedure.facts.runbooks.flatMap((one) =>
    one.checks
      .flatMap(({ block }) => (block.kind === 'backup' ? sourcesOf(block) : []))
      .filter((other) => storageSecretPath(system, procedure.values.show(other.at)) === path)
      .map(({ at: address, credentials, endpoint }) =>
        meaningOf(one, [isRepositoryAddress(address) ? address : address.split('/')[2], credentials, endpoint]),
      ),
  );
  return differ(meanings) && !hasVariable(at)
    ? printListed(procedure, 'storage', `.at == ${JSON.stringify(at)}`)
    : procedure.line(decrypt(`${KIT}/${path ?? ''}`));
}
