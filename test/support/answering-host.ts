/** A stand-in for a server's read script. It speaks the real protocol in this process, and gives prepared answers. */
import { PassThrough } from 'node:stream';
import type { Session } from '../../electron/engine/base/tool/start-session.ts';
import { ProductionHost } from '../../electron/engine/snapshots/sources/production-host.ts';
import {
  capabilitiesOf,
  GREETING,
  REFUSED,
  PROTOCOL,
  type Subject,
  subjectDigest,
} from '../../electron/engine/snapshots/sources/script/read-script.ts';

/** The output of each verb that the script allows. A function receives the request's first argument. */
type Answers = Readonly<Record<string, string | Buffer | ((argument: string) => string)>>;

export function answeringShell(subject: Subject, answers: Answers): { address: string; start(): Session } {
  function start(): Session {
    const output = new PassThrough();
    const capabilities = [...capabilitiesOf(subject), ...Object.keys(answers)];
    output.write(`${GREETING} ${PROTOCOL} 0 ${subjectDigest(subject)} ${capabilities.join(' ')}\n`);
    return {
      write(request) {
        const [, mark, verb = '', argument = ''] = /^([\da-f]{32}) (\w+) \d+\n(.*)/u.exec(String(request)) ?? [];
        const answer = answers[verb];
        if (mark === undefined) return;
        output.write(typeof answer === 'function' ? answer(argument) : (answer ?? ''));
        output.write(`\n${mark} ${answer === undefined ? REFUSED : 0}\n${mark} `);
      },
      output: output[Symbol.asyncIterator](),
      ended: Promise.resolve({ exitCode: 0, stderr: '' }),
      stop: () => void output.end(),
    };
  }
  return { address: 'shop.example.com', start };
}

export function withAnswers<T>(answers: Answers, work: (host: ProductionHost) => Promise<T>): Promise<T> {
  const subject = { verbs: '', variables: {} };
  return ProductionHost.use({ shell: answeringShell(subject, answers) }, subject, new AbortController().signal, work);
}
