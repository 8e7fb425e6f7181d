/** A document shows a backup id or a time only as an example. The operator must supply the one of the day. */
import type { Param } from '../../../../contract/front-matter.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import { valuesFilledInto } from '../../../base/shell/template.ts';
import { listImportedSteps } from './imported-steps.ts';

const DATE = /(?<!\d)20\d\d([-_/.]?)(?:0[1-9]|1[0-2])\1(?:0[1-9]|[12]\d|3[01])(?:\d{4}|\d{6})?(?!\d)/u;
/** Seconds, milliseconds or microseconds since 1970. An AWS account has twelve digits, so it is none of them. */
const EPOCH = /(?<![\p{L}\d])1[3-9]\d{8}(?:\d{3}){0,2}(?![\p{L}\d])/u;
const CLOUD_RESOURCE = /^(?:snap|ami|vol|i)-[\da-z]*\d[\da-z]*$/u;

/** These names stand for a setting, whatever their value looks like. */
const SETTING_NAME = /(?:^|_)(?:account|project|subscription|tenant|api_version|port|host|hostname|bucket|region)$/u;
const IDENTIFIER_NAME =
  /(?:^|_)(?:(?:backup|snapshot|restore|export|dump|archive|instance|deployment|build|job|version|point)_?id|snapshot|revision|commit|sha|lsn|xid|timestamp|(?:target|restore|recovery)_time)$/u;
const VERSION_NAME = /(?:^|_)(?:version|tag|release|image)$/u;
/** A major version, as in PG_VERSION=16, is a setting. */
const EXACT_VERSION = /(?:^|:)(?:v?\d+\.\d+\.\d+[\w.+-]*|[\da-f]{7,64})$/u;

/** Returns true if the value identifies one backup, time, version or instance, and is not a setting. */
export function isExampleValue(name: string, value: string): boolean {
  const words = name
    .replace(/(?<=\p{Ll})(?=\p{Lu})|[^\p{L}\d]+/gu, '_')
    .toLowerCase()
    .replace(/_\d+$/u, '');
  if (SETTING_NAME.test(words.replace(/_(?:id|name|number)$/u, ''))) return false;
  if (DATE.test(value) || EPOCH.test(value) || CLOUD_RESOURCE.test(value)) return true;
  const isComputed = /[$`]|\{\{/u.test(value);
  if (isComputed || !/\d/u.test(value)) return false;
  return IDENTIFIER_NAME.test(words) || (VERSION_NAME.test(words) && EXACT_VERSION.test(value));
}

export const isInCondition = ({ steps }: Pick<Runbook, 'steps'>, name: string): boolean =>
  steps.some(({ block }) => block.when?.split(/\W+/u).includes(name));

/** Earlier releases imported an example value as a default. An explicit `at_step: false` keeps it. */
export function withExamplesAsked(runbook: Runbook): Runbook {
  const used = valuesFilledInto(listImportedSteps(runbook).map(({ fields }) => fields));
  if (used.length === 0) return runbook;
  const convert = (name: string, param: Param): Param => {
    const example = param.default?.toString();
    const isOpen = param.at_step === undefined && used.includes(name) && !isInCondition(runbook, name);
    if (!isOpen || example === undefined || !isExampleValue(name, example)) return param;
    const { default: _, ...rest } = param;
    return { ...rest, at_step: true, example };
  };
  const params = Object.entries(runbook.front.params ?? {}).map(([name, one]) => [name, convert(name, one)] as const);
  return { ...runbook, front: { ...runbook.front, params: Object.fromEntries(params) } };
}
