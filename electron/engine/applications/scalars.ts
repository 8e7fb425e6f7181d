/** The value types of an application file. */
import { z } from 'zod';
import { attempt } from '../base/platform/attempt.ts';

export const Text = z.string().min(1);
export const Texts = z.array(Text).min(1);
export const ContainerPath = z.string().regex(/^(?:\/[\w.-]+)+$/u, 'expected an absolute path');

const compile = (source: string): RegExp => new RegExp(source, 'u');
const isValid = (source: string): boolean => attempt(() => compile(source)) !== null;

export const Pattern = Text.refine(isValid, 'expected a regular expression').transform(compile);
