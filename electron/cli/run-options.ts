/** The options that `recover`, `rehearse` and `tabletop` share. */
import { paramsOfScope } from '../engine/recovery/run/manager/start.ts';
import type { Runbook } from '../contract/runbook.ts';
import type { Mode } from '../contract/vocabulary.ts';
import type { CliCommand } from './cli-command.ts';
import { readGivenParams, readTimeParam } from './given-params.ts';
import { LAST_CLEAN, LATEST } from '../contract/incident-start.ts';
import { appendParam, parseTimeOption, TIME_OPTION } from './option-values.ts';
import { readClusterParams, readSnapshotParam, type RebuildOptions } from './rebuild-options.ts';
import type { Session } from './session.ts';
import { STANDBY } from '../contract/standby.ts';

export interface RunOptions extends RebuildOptions {
  param?: Record<string, string>;
  time?: string;
  restorePoint?: string;
  attack?: boolean;
  promote?: boolean;
  incidentStart?: string;
  declaredAt?: string;
  description?: string;
  operator?: string | undefined;
  simulateDown?: string[];
  backups?: string[];
  answers?: string;
  jsonLines?: boolean;
  verbose?: boolean;
  fetchOnTarget?: boolean;
  acknowledgeUnsigned?: string | undefined;
  proceedNotReady?: string;
  incident?: string;
  despiteDependencies?: string;
  by?: string;
}

/** Adds the options that apply to the mode. */
export function withRunOptions(command: CliCommand, mode: Mode): CliCommand {
  command
    .option(
      '--param <name=value>',
      'set a parameter of the runbook, such as a host or a path (repeatable)',
      appendParam,
    )
    .timeOption(
      '--incident-start <time>',
      'when the incident began, such as "2026-04-25 14:30 UTC" or "10 min ago"; the recovery time counts from it',
    )
    .option('--description <text>', 'incident description for the first page of the report')
    .timeOption('--declared-at <time>', 'when your organisation declared the disaster, for the report')
    .option('--operator <name>', 'operator name; must be registered for a live run');
  if (mode === 'live')
    command
      .repeatableOption(
        '--to <address>',
        'new target: ssh://USER@HOST[:PORT] or kubernetes://CONTEXT/NAMESPACE; OLD=NEW for several hosts; "standby"; or "in-place"',
      )
      .timeOption(
        '--restore-point <time>',
        'one restore point for all backups and snapshots: a time, "latest", "last-clean" or "standby"',
        [LATEST, LAST_CLEAN, STANDBY],
      )
      .repeatableOption(
        '--backups <location>',
        'restore from this folder, kit or remote address, instead of the usual location',
      )
      .option('--attack', 'find the last good restore point before the incident start, and list the secrets to rotate')
      .option('--promote', 'promote the surviving PostgreSQL standby of a lost server, instead of restoring a backup')
      .option('--registry <address>', "push a cluster's images to HOST[:PORT][/PREFIX], or http://… for plain HTTP")
      .option('--serve-images', "serve a cluster's images from this laptop instead, until you stop it")
      .option(
        '--serve-address <ip>',
        "this laptop's IP[:PORT] for --serve-images (default: the one that faces the nodes)",
      )
      .option('--kubeconfig <file>', 'kubeconfig of the new cluster (default: the one in the system file)');
  if (mode !== 'tabletop')
    command
      .timeOption(TIME_OPTION[0], `for one system: ${TIME_OPTION[1]}`)
      .option('--snapshot <id>', 'rebuild from this snapshot, or "latest" (default: the one for the restore point)')
      .option(
        '--fetch-on-target',
        "give any target the repository's password and storage keys, so that it runs restic or Borg itself",
      )
      .option('--verbose', 'show every command, its output, and what matches production');
  if (mode !== 'live') command.option('--simulate-down <name...>', 'services to simulate as down in this exercise');
  return command
    .option('--answers <file>', 'read answers from a YAML file instead of prompting')
    .option('--json-lines', 'stream events as JSON lines, followed by a run summary')
    .option(
      '--acknowledge-unsigned <reason>',
      'start even if the runbook has no trusted signature; the reason is recorded',
    )
    .option(
      '--proceed-not-ready <reason>',
      'start even if some readiness checks have not passed; the reason is recorded',
    )
    .option('--incident <id>', 'attach the run to this incident and use its start time')
    .option(
      '--despite-dependencies <reason>',
      'start even if systems this one depends on are not recovered yet; the reason is recorded',
    )
    .option('--by <name>', 'your name, if --operator is not set');
}

/** Returns the parameters that the options set for one runbook. */
export function readRunParams(
  session: Session,
  runbook: Runbook,
  mode: Mode,
  options: RunOptions,
): Record<string, string> {
  const { param = {}, time } = options;
  return {
    ...param,
    ...readGivenParams(session, runbook, mode, paramsOfScope(param, '')),
    ...readTimeParam(runbook, mode, time),
    ...readSnapshotParam(runbook, options),
    ...readClusterParams(runbook, options),
  };
}

/** Returns the fields that the start of a run and of an incident have in common. */
export function readStartFields(options: RunOptions) {
  return {
    // A start such as "1 h ago" must not move while the recovery is prepared.
    outage_at: parseTimeOption('--incident-start', options.incidentStart),
    outage_as_typed: options.incidentStart,
    declared_at: options.declaredAt,
    what: options.description,
    operator: options.operator,
    acknowledge_unsigned: options.acknowledgeUnsigned,
    proceed_not_ready: options.proceedNotReady,
    fetch_on_target: options.fetchOnTarget,
    incident: options.incident,
    despite_dependencies: options.despiteDependencies,
    by: options.by,
  };
}
