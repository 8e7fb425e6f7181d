/** Collects the commands, variables and secrets of services. No side effects. */
import { parseDotenv } from '../../../base/files/env-file.ts';
import type { PrivateValues } from '../../../snapshots/store/source.ts';
import { type TextFile } from '../../../snapshots/sources/certificates.ts';
import { findSecrets } from '../../../snapshots/sources/secrets.ts';
import { parseAssignments, parseEnvironmentFile, type Service } from './read-service.ts';
import { credentialsOf, environmentFilesOf } from './references.ts';

type TextOf = (path: string) => string | null;

export function environmentOf(service: Service, textOf: TextOf): Record<string, string> {
  return environmentFilesOf(service).reduce(
    (all, { path }) => ({ ...all, ...parseEnvironmentFile(textOf(path) ?? '') }),
    parseAssignments(service.settings.words('Environment')),
  );
}

export function describeValues(
  services: readonly Service[],
  files: readonly TextFile[],
  textOf: TextOf,
): Omit<PrivateValues, 'database_accounts'> {
  const workloads = Object.fromEntries(
    services.map((service) => [
      service.name,
      { command: service.commands.flat(), environment: environmentOf(service, textOf) },
    ]),
  );
  const read = <T extends { path: string }>(file: T): (T & { text: string })[] => {
    const text = textOf(file.path);
    return text === null ? [] : [{ ...file, text }];
  };
  const ofUnits = services.flatMap(environmentFilesOf).flatMap(read);
  const dotEnv = files.filter(({ path }) => path.endsWith('/.env'));
  const secrets = findSecrets({
    environments: Object.fromEntries(Object.entries(workloads).map(([name, { environment }]) => [name, environment])),
    envFiles: [
      ...ofUnits.map(({ path, text }) => ({ path, variables: Object.entries(parseEnvironmentFile(text)) })),
      ...dotEnv.map(({ path, text }) => ({ path, variables: parseDotenv(text) })),
    ],
    secretFiles: [...new Map(services.flatMap(credentialsOf).map((one) => [one.path, one])).values()].flatMap(read),
    files,
  });
  return { secrets, workloads };
}
