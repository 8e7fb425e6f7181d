import { EngineError } from '../../contract/errors.ts';
import { readNewPassphrase, readPassphrase } from '../passphrase.ts';
import { closestWord } from '../../engine/base/files/lint-finding.ts';
import { listKnownRoles } from '../../engine/audit-log/people/known-roles.ts';
import { CliCommand } from '../cli-command.ts';

export function peopleCommand(): CliCommand {
  return new CliCommand('people')
    .description('manage the people registered on this laptop')
    .addCommand(enrollCommand())
    .addCommand(listCommand())
    .addCommand(endorseCommand())
    .addCommand(revokeCommand());
}

function enrollCommand(): CliCommand {
  return new CliCommand('enroll')
    .description('add a person and set their passphrase')
    .argument('<name>', 'name, as shown in reports')
    .repeatableOption(
      '--role <role>',
      'role of the person, such as operator, or one that a runbook requires for an approval',
    )
    .option('--passphrase-env <variable>', 'read the passphrase from an environment variable')
    .example('blackstart people enroll "Priya Raman" --role operator --role dba --passphrase-env PASSPHRASE')
    .handle(async (session, name: string, { role, passphraseEnv }: { role: string[]; passphraseEnv?: string }) => {
      if (role.length === 0)
        throw new EngineError('usage', 'At least one role is required.', {
          hint: 'Add a role, for example --role operator.',
        });
      const person = await session
        .writer()
        .people.enroll({ name, roles: role, passphrase: await readNewPassphrase(session, passphraseEnv) });
      session.terminal.document({ person });
      session.terminal.line(`Added ${person.name} as ${person.id}: ${person.roles.join(', ')}`);
      const known = listKnownRoles(session.writer().library.runbooks());
      for (const unused of person.roles.filter((one) => !known.includes(one))) {
        const meant = closestWord(unused, known);
        session.terminal.line(
          `No runbook on this laptop uses the role ${unused}.${meant === null ? '' : ` Did you mean ${meant}?`}`,
        );
      }
    });
}

function listCommand(): CliCommand {
  return new CliCommand('list')
    .description('list registered people')
    .example('blackstart people list --json')
    .handle(({ terminal, reader }) => {
      const people = reader().people();
      terminal.document({ people });
      for (const person of people)
        terminal.line(
          `${person.id.padEnd(24)} ${person.name}: ${person.roles.join(', ')}${person.revoked_at === null ? '' : ' (revoked)'}`,
        );
      if (people.length === 0) terminal.line('No people registered yet.');
    });
}

function endorseCommand(): CliCommand {
  return new CliCommand('endorse')
    .description('allow a person registered after the incident start to approve steps')
    .argument('<person>', 'ID of the new person, from "people list"')
    .requiredOption('--by <id>', 'ID of the endorser, who must have been registered before the incident')
    .option('--passphrase-env <variable>', 'read the endorser’s passphrase from an environment variable')
    .example('blackstart people endorse new-colleague --by helena-brandt --passphrase-env PASSPHRASE')
    .handle(async (session, person: string, { by, passphraseEnv }: { by: string; passphraseEnv?: string }) => {
      await session.writer().people.endorse(person, by, await readPassphrase(session, passphraseEnv));
      session.terminal.document({ endorsed: person, by });
      session.terminal.line(`${by} confirmed the identity of ${person}.`);
    });
}

function revokeCommand(): CliCommand {
  return new CliCommand('revoke')
    .description('revoke a person, so they can no longer approve or sign')
    .argument('<person>', 'person ID, from "people list"')
    .example('blackstart people revoke priya-raman')
    .handle(async ({ terminal, writer }, person: string) => {
      await writer().people.revoke(person);
      terminal.document({ revoked: person });
      terminal.line(`Revoked ${person}.`);
    });
}
