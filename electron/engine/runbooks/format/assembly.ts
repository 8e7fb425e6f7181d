/** Builds a runbook from its outline, validating each block against its schema. */
import { createHash } from 'node:crypto';
import type { z } from 'zod';
import { CheckKindName } from '../../../contract/check.ts';
import { type FrontMatter, WrittenFrontMatter } from '../../../contract/front-matter.ts';
import {
  type BlockType,
  type Check,
  type LintFinding,
  type Phase,
  type Step,
  BLOCKS,
  PartSummary,
} from '../../../contract/runbook.ts';
import { WrittenStep } from '../../../contract/written-step.ts';
import { isBlockType } from './block-fence.ts';
import type { RunbookDraft, FieldLocator } from './draft.ts';
import { type TextPosition, errorAt, closestWord, warningAt } from '../../base/files/lint-finding.ts';
import { type Fence, type Outline, type Section, proseBetween } from './outline.ts';
import { isRecord, valueAt } from '../../base/files/plain-data.ts';
import { validateBlock } from '../../base/files/validate.ts';
import { type ParsedBlock, parseBlock } from '../../base/files/yaml-block.ts';
import { judgeLost, judgeLostHeading, crowdedAssertions } from './outline-findings.ts';
import type { ReadBeside } from './includes.ts';
import { SystemJoiner } from '../system-file/join-system.ts';
import { expandListed, listedIds } from '../system-file/rebuild/listed-steps.ts';
import { findSystem, type SystemLookup } from '../system-file/read-system.ts';
import { withSharedFront } from '../system-file/shared-values.ts';
import { findImpliedStep, IMPLIED_VERBS, type ImpliedVerb } from '../system-file/rebuild/implied-steps.ts';
import { moveEndOfRecovery } from '../system-file/rebuild/script-steps.ts';
import { withBlanksAsSecrets, withSecretVariables } from './secret-blanks.ts';

export interface Assembled {
  /** The blocks that could be parsed, or null if the front matter is invalid. */
  draft: RunbookDraft | null;
  findings: LintFinding[];
  id: string | null;
  parts: Located<typeof BLOCKS.part>[];
  lookup: SystemLookup;
  /** Parameters declared in the front matter itself. */
  ownParams: string[];
}

const BLOCK_WORDS = Object.keys(BLOCKS);
const STEP_KINDS = WrittenStep.options.map(({ shape }) => shape.kind.value).join('|');
const CHECK_KINDS = CheckKindName.options.join('|');
/** Identifies a block by its `kind` line, regardless of the fence's info string. */
const kindLine = (kinds: string): RegExp => new RegExp(`^kind: *["']?(?:${kinds})["']? *$`, 'mu');
const READS_LIKE_STEP = kindLine(STEP_KINDS);
const READS_LIKE_CHECK = kindLine(CHECK_KINDS);

/** Guesses the block type of a fence whose info string names none. Returns null for examples and other text. */
function unnamedBlock({ info, text }: Fence, section: Section): 'step' | 'check' | null {
  const isOpen = info === '' || /^(?:ya?ml\b|step$|check$)/iu.test(info);
  if (!isOpen || !/^id:/mu.test(text) || /^\s*(?:`{3}|~{3})/mu.test(text)) return null;
  if (READS_LIKE_CHECK.test(text) && /^severity:/mu.test(text) && /^expires:/mu.test(text)) return 'check';
  return section.level === 3 && READS_LIKE_STEP.test(text) ? 'step' : null;
}

/** Assembles a runbook from its outline, in file order. */
export class Assembly {
  private readonly findings: LintFinding[] = [];
  private readonly broken = new Set<string>();
  private readonly steps = new Map<Step, FieldLocator>();
  private readonly statesNeeds = new Set<Step>();
  private readonly checks = new Map<Check, FieldLocator>();
  private readonly phases: Phase[] = [];
  private readonly lists: { [W in 'audience' | 'inject' | 'symptoms' | 'findings']: Located<(typeof BLOCKS)[W]>[] } = {
    audience: [],
    inject: [],
    symptoms: [],
    findings: [],
  };
  private readonly parts: Assembled['parts'] = [];
  private readonly former: Located<(typeof BLOCKS)['former-ids']>[] = [];
  private introduction = '';
  private hasInvalidList = false;
  private id: string | null = null;
  private lookup: SystemLookup = { system: null, faults: [], digests: {} };
  private joiner: SystemJoiner;
  private ownParams: string[] = [];
  private secretBlanks: string[] = [];

  private readonly outline: Outline;
  private readonly path: string;
  private readonly readBeside: ReadBeside;

  constructor(outline: Outline, path: string, readBeside: ReadBeside) {
    this.outline = outline;
    this.path = path;
    this.readBeside = readBeside;
    this.joiner = new SystemJoiner(null, this.findings);
  }

  /** The result has no digest yet, because the digest also covers the system file. */
  finish(): Assembled {
    const front = this.readFrontMatter();
    const { lookup, ownParams } = this;
    // Stop here, because every step would report the same error.
    if (lookup.faults.length > 0)
      return { draft: null, findings: this.findings, id: this.id, parts: [], lookup, ownParams };
    for (const { info, line, column } of this.outline.nested) this.judgeNested(info, { line, column });
    for (const lost of this.outline.lost) this.findings.push(judgeLost(lost));
    for (const section of this.outline.sections) this.readSection(section, front?.value.title ?? '');
    const draft = front === null ? null : this.draft(front.value, front.locate);
    for (const { locate } of this.former.slice(1))
      this.refuse(
        locate([]).line,
        'former-ids',
        'The runbook has more than one former-ids block.',
        'Merge them into one block.',
      );
    return { draft, findings: this.findings, id: this.id, parts: this.parts, lookup, ownParams };
  }

  private refuse(line: number, rule: string, message: string, fix: string): void {
    this.findings.push(errorAt({ line, column: 1 }, rule, message, fix));
  }

  private draft(front: FrontMatter, locate: FieldLocator): RunbookDraft {
    const { audience, inject, symptoms, findings } = this.lists;
    const steps = [...this.steps.keys()];
    fillNeeds(steps, this.statesNeeds);
    for (const verb of IMPLIED_VERBS) this.insertImplied(verb, steps);
    moveEndOfRecovery(steps);
    const named = [
      ...this.parts.flatMap(({ value }) => value.checks ?? []),
      ...inject.flatMap(({ value }) => value.affects ?? []),
      ...symptoms.flatMap(({ value }) => value.flatMap(({ check }) => check ?? [])),
    ];
    const joined = this.joiner.finish({ front, steps, checks: [...this.checks.keys()] }, named);
    for (const check of joined.checks) if (!this.checks.has(check)) this.checks.set(check, () => locate(['system']));
    const [former] = this.former;
    const parts = this.parts.map(({ value }) => PartSummary.parse(value));
    return {
      runbook: {
        path: this.path,
        sha256: '',
        front,
        introduction: this.introduction,
        phases: this.phases,
        steps,
        ...joined,
        symptoms: symptoms.flatMap((block) => block.value),
        audiences: audience.map((block) => block.value),
        injects: inject.map((block) => block.value),
        findings: findings.flatMap((block) => block.value),
        ...(former === undefined ? {} : { former: former.value }),
        ...(parts.length === 0 ? {} : { parts }),
      },
      broken: this.broken,
      front: locate,
      former: former?.locate ?? locate,
      steps: this.steps,
      checks: this.checks,
      audiences: audience.map((block) => block.locate),
      injects: inject.map((block) => block.locate),
      symptoms: symptoms.flatMap(eachRow),
      findings: findings.flatMap(eachRow),
    };
  }

  private insertImplied(verb: ImpliedVerb, steps: Step[]): void {
    const implied = findImpliedStep(verb, steps, this.lookup.system?.definition);
    if (implied === null) return;
    const { id, neighbour, needs, next } = implied;
    const { phase, line } = neighbour;
    const offset = implied.isFirst === true ? 0 : 1;
    const { title, ...written } = expandListed(verb);
    const locate: FieldLocator = () => ({ line, column: 1 });
    const block = this.joiner.step({ ...written, id }, locate);
    if (block === null) return;
    const sha256 = createHash('sha256').update(JSON.stringify(written)).digest('hex');
    const step: Step = { id, title, prose: '', phase, line, sha256, needs, block };
    if (next !== undefined) next.needs = [...next.needs, id];
    steps.splice(steps.indexOf(neighbour) + offset, 0, step);
    const ids = this.phases.find((stage) => stage.id === phase)?.steps;
    ids?.splice(ids.indexOf(neighbour.id) + offset, 0, id);
    this.steps.set(step, locate);
  }

  private readFrontMatter(): { value: FrontMatter; locate: FieldLocator } | null {
    const { frontMatter } = this.outline;
    if (frontMatter === null) {
      const opened = this.outline.lines[0]?.trimEnd() === '---';
      this.refuse(
        1,
        'front-matter',
        opened ? 'The front matter has no closing --- line.' : 'The file does not start with front matter.',
        'Start the file with a --- line, the runbook fields, and a closing --- line.',
      );
      return null;
    }
    const block = parseBlock(frontMatter.text, { contentLine: frontMatter.contentLine, indent: 0 });
    this.findings.push(...block.findings);
    const id = valueAt(block.data, ['id']);
    this.id = typeof id === 'string' ? id : null;
    if (block.data === undefined) return null;
    const data = isRecord(block.data) ? this.joinSystem(block.data, block.locate) : block.data;
    if (this.lookup.faults.length > 0) return null;
    const checked = validateBlock(WrittenFrontMatter, { ...block, data });
    if (!checked.ok) {
      this.findings.push(...checked.findings);
      return null;
    }
    const { front, names } = withBlanksAsSecrets(checked.value, this.ownParams);
    this.secretBlanks = names;
    return { value: front, locate: block.locate };
  }

  /** @returns The front matter merged with the system file's definitions. */
  private joinSystem(own: Record<string, unknown>, locate: FieldLocator): Record<string, unknown> {
    this.lookup = findSystem(own['system'], this.readBeside);
    const { system, faults } = this.lookup;
    for (const { file, line, rule, message, fix } of faults)
      this.findings.push(errorAt(locate(['system']), rule, `In ${file}, line ${line}: ${message}`, fix));
    this.joiner = new SystemJoiner(system, this.findings);
    this.ownParams = isRecord(own['params']) ? Object.keys(own['params']) : [];
    return system === null ? own : withSharedFront(own, system);
  }

  private readSection(section: Section, title: string): void {
    if (section.level === 2) this.openPhase(section);
    const machine = section.fences.filter((fence) => this.judgeFence(fence, section));
    const steps = machine.filter((fence) => fence.info === 'yaml step');
    for (const fence of machine) this.readFence(fence, section);
    const stepFence = steps[0];
    const prose = proseBetween(this.outline.lines, section.bodyLine, section.endLine, machine);
    const lists = machine.filter((fence) => fence.info === 'yaml rebuild');
    const isAbove = ({ line }: Fence): boolean => line < (stepFence?.line ?? 0);
    for (const list of lists.filter(isAbove)) this.readList(list, title);
    if (section.level === 3 && stepFence !== undefined) {
      for (const extra of this.withoutLostHeadings(section, steps.slice(1)))
        this.refuse(
          extra.line,
          'step-blocks',
          `"${section.title}" has more than one step block.`,
          'Give each step its own ### heading.',
        );
      this.readStep(stepFence, section, prose, title);
    } else this.readProse(section, prose, steps);
    for (const list of lists.filter((one) => !isAbove(one))) this.readList(list, title);
  }

  /** If a step's heading is only malformed, reports the heading line instead of the block. */
  private withoutLostHeadings(section: Section, steps: readonly Fence[]): Fence[] {
    const lost = steps.map((step) => judgeLostHeading(this.outline.lines, section, step));
    this.findings.push(...lost.filter((finding) => finding !== null));
    return steps.filter((_, index) => lost[index] === null);
  }

  private readProse(section: Section, prose: string, misplaced: readonly Fence[]): void {
    for (const fence of this.withoutLostHeadings(section, misplaced))
      this.refuse(
        fence.line,
        'step-heading',
        'This step has no ### heading.',
        'Add a line above it with ###, a space and the step title.',
      );
    const heading =
      section.level === 3 || section.level === 1 ? `${'#'.repeat(section.level)} ${section.title}\n\n` : '';
    const text = section.level === 1 && prose === '' ? '' : `${heading}${prose}`.trim();
    const phase = this.phases.at(-1);
    if (phase === undefined) this.introduction = joined(this.introduction, text);
    else phase.prose = joined(phase.prose, text);
  }

  private openPhase(section: Section): void {
    const base =
      section.title
        .toLowerCase()
        .normalize('NFKD')
        .replace(/[^a-z0-9]+/gu, '-')
        .replace(/^-+|-+$/gu, '')
        .slice(0, 48) || 'phase';
    const taken = this.phases.filter((phase) => phase.id === base || phase.id.startsWith(`${base}-`)).length;
    this.phases.push({
      id: taken === 0 ? base : `${base}-${taken + 1}`,
      title: section.title,
      prose: '',
      line: section.line,
      steps: [],
    });
  }

  /** Returns true if the fence is a runbook block. Reports a finding if it only resembles one. */
  private judgeFence(fence: Fence, section: Section): boolean {
    const [language = '', word = '', ...rest] = fence.info.split(/[\s:]+/u);
    const at = { line: fence.line, column: 1 };
    if (fence.info.startsWith('yaml ') && BLOCK_WORDS.includes(word)) {
      if (rest.length > 0)
        this.refuse(
          fence.line,
          'block-word',
          `"${fence.info}" has unexpected text after "yaml ${word}".`,
          `Use \`\`\`yaml ${word}.`,
        );
      if (!fence.closed)
        this.refuse(
          fence.line,
          'fence-open',
          `The ${word} block is not closed.`,
          'Add a closing ``` line below the block.',
        );
      return rest.length === 0;
    }
    const lost = unnamedBlock(fence, section);
    const meant = /^ya?ml$/iu.test(language) ? closestWord(word.toLowerCase(), BLOCK_WORDS) : null;
    if (lost !== null)
      this.refuse(
        fence.line,
        'block-word',
        `This block looks like a ${lost}, but it is marked as "${fence.info}" and would not run.`,
        `Open it with \`\`\`yaml ${lost}. If it is only an example, use \`\`\`text.`,
      );
    else if (meant !== null)
      this.findings.push(
        (/^id:/mu.test(fence.text) ? errorAt : warningAt)(
          at,
          'block-word',
          `"${fence.info}" is not a known block type.`,
          `Did you mean yaml ${meant}?`,
        ),
      );
    return false;
  }

  private judgeNested(info: string, at: TextPosition): void {
    const [language, word = ''] = info.split(/\s+/u);
    if (language === 'yaml' && BLOCK_WORDS.includes(word))
      this.findings.push(
        errorAt(
          at,
          'block-nested',
          `A ${word} block is nested in a list or block quote.`,
          'Move it to the left margin.',
        ),
      );
  }

  private readFence(fence: Fence, section: Section): void {
    const word = wordOf(fence);
    switch (word) {
      case null: // Plain text.
      case 'include': // Already expanded.
      case 'step': // Parsed together with its heading.
      case 'rebuild': // Parsed in order with the step of its section.
        return;
      case 'part':
        this.parts.push(...this.readBlock(fence, BLOCKS.part));
        return;
      case 'former-ids':
        this.former.push(...this.readBlock(fence, BLOCKS['former-ids']));
        return;
      case 'phase':
        this.readPhase(fence, section);
        return;
      case 'check': {
        const read = this.readBlock(fence, BLOCKS.check);
        for (const { value, locate } of read) {
          const block = this.joiner.check(value, locate);
          if (block === null) this.broken.add(value.id);
          else this.checks.set({ id: value.id, line: fence.line, block }, locate);
        }
        return;
      }
      case 'symptoms':
        this.lists.symptoms.push(...this.readBlock(fence, BLOCKS.symptoms));
        return;
      case 'findings':
        this.lists.findings.push(...this.readBlock(fence, BLOCKS.findings));
        return;
      case 'audience':
        this.lists.audience.push(...this.readBlock(fence, BLOCKS.audience));
        return;
      case 'inject':
        this.lists.inject.push(...this.readBlock(fence, BLOCKS.inject));
    }
  }

  private readPhase(fence: Fence, section: Section): void {
    const phase = this.phases.at(-1);
    if (section.level !== 2 || phase === undefined) {
      this.refuse(
        fence.line,
        'phase-block',
        'A "yaml phase" block must be directly below a ## heading.',
        'Move it under its ## heading, before the first step.',
      );
      return;
    }
    if (section.fences.some((other) => other.info === 'yaml phase' && other.line < fence.line))
      this.refuse(
        fence.line,
        'phase-block',
        `"${phase.title}" has more than one "yaml phase" block.`,
        'Remove all but one.',
      );
    const [read] = this.readBlock(fence, BLOCKS.phase);
    if (read?.value.budget !== undefined) phase.budget = read.value.budget;
  }

  private readStep(fence: Fence, section: Section, prose: string, title: string): void {
    const [read] = this.readBlock(fence, BLOCKS.step);
    if (read === undefined) return;
    if (section.title === '')
      this.refuse(section.line, 'step-heading', 'The step heading is empty.', 'Add a step title.');
    this.addStep(read, { title: section.title, prose, line: section.line, source: fence.text }, title);
  }

  private readList(fence: Fence, runbookTitle: string): void {
    const [read] = this.readBlock(fence, BLOCKS.rebuild);
    // Later steps use what earlier ones capture, so after one invalid list each of them would report unknown names.
    this.hasInvalidList ||= read === undefined;
    if (read === undefined || this.hasInvalidList) return listedIds(fence.text).forEach((id) => this.broken.add(id));
    for (const [index, item] of read.value.entries()) {
      const { title, ...value } = expandListed(item);
      const locate: FieldLocator = (path, part) => read.locate([index, ...path], part);
      const source = JSON.stringify(value);
      this.addStep({ value, locate }, { title, prose: '', line: locate([]).line, source }, runbookTitle);
    }
  }

  private addStep(
    read: Located<typeof BLOCKS.step>,
    { source, ...section }: Pick<Step, 'title' | 'prose' | 'line'> & { source: string },
    title: string,
  ): void {
    const block = this.joiner.step(withSecretVariables(read.value, this.secretBlanks), read.locate);
    if (block === null) {
      this.broken.add(read.value.id);
      return this.noteBroken(read.value, source);
    }
    if (this.phases.length === 0) this.phases.push({ id: 'steps', title, prose: '', line: section.line, steps: [] });
    const phase = this.phases.at(-1);
    if (phase === undefined) throw new Error('expected an open stage');
    const step: Step = {
      id: block.id,
      title: section.title,
      prose: section.prose,
      phase: phase.id,
      line: section.line,
      sha256: createHash('sha256').update(source).digest('hex'),
      needs: block.needs ?? [],
      block,
    };
    phase.steps.push(step.id);
    this.steps.set(step, read.locate);
    if (block.needs !== undefined) this.statesNeeds.add(step);
  }

  /** Returns the block, or an empty array if it is invalid. */
  private readBlock<S extends z.ZodType>(fence: Fence, schema: S): Located<S>[] {
    if (this.outline.lost.some(({ inside }) => inside === fence.line)) {
      this.noteBroken(undefined, fence.text);
      return [];
    }
    const block = parseBlock(fence.text, { contentLine: fence.contentLine, indent: fence.indent });
    this.findings.push(...block.findings);
    const value = block.data === undefined ? [] : this.validated(block, schema);
    if (value.length === 0) this.noteBroken(block.data, fence.text);
    return value;
  }

  private validated<S extends z.ZodType>(block: ParsedBlock, schema: S): Located<S>[] {
    if (block.data === null) {
      this.findings.push(
        errorAt(block.locate([]), 'missing-field', 'The block is empty.', 'Add its fields, or remove the block.'),
      );
      return [];
    }
    const checked = validateBlock(schema, block);
    if (checked.ok) return [{ value: checked.value, locate: block.locate }];
    const crowded = crowdedAssertions(block);
    this.findings.push(...(crowded.length > 0 ? crowded : checked.findings));
    return [];
  }

  /** Records the names that an invalid block defines, to avoid a cascade of unknown-name errors. */
  private noteBroken(data: unknown, text: string): void {
    for (const match of text.matchAll(/^\s*(?:- )?\{? ?(?:id|as): *["']?([a-z][a-z0-9_-]*)/gmu))
      this.broken.add(match[1] ?? '');
    const captures = valueAt(data, ['capture']);
    if (isRecord(captures)) Object.keys(captures).forEach((name) => this.broken.add(name));
  }
}

interface Located<S extends z.ZodType> {
  value: z.output<S>;
  locate: FieldLocator;
}

function wordOf(fence: Fence): BlockType | null {
  const word = fence.info.slice('yaml '.length);
  return isBlockType(word) ? word : null;
}

function eachRow(block: { value: readonly unknown[]; locate: FieldLocator }): FieldLocator[] {
  return block.value.map((_, index) => (path, part) => block.locate([index, ...path], part));
}

function joined(before: string, text: string): string {
  return before === '' || text === '' ? before + text : `${before}\n\n${text}`;
}

/**
 * A step without `needs` depends on the previous step. Teardown steps run at the end of a rehearsal, so they form a
 * separate chain that other steps do not depend on by default. A teardown step that also runs live depends on the
 * previous step too.
 */
function fillNeeds(steps: readonly Step[], stated: ReadonlySet<Step>): void {
  const last: { main?: string; teardown?: string } = {};
  for (const step of steps) {
    const lane = step.block.teardown === true ? 'teardown' : 'main';
    const isLiveToo = lane === 'teardown' && step.block.modes?.live === 'run';
    if (!stated.has(step)) step.needs = [isLiveToo ? last.main : undefined, last[lane]].flatMap((id) => id ?? []);
    last[lane] = step.id;
  }
}
