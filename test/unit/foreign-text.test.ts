import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { notifyActivities } from '../../activities/notifications/notify.ts';
import type { AcceptedDeclarations } from '../../activities/reconcile/declarations.ts';
import { checkLine } from '../../client/manager/checks.ts';
import { historyText } from '../../client/reconcile/history.ts';
import { planText } from '../../client/apply/plan.ts';
import { explanationText } from '../../client/reconcile/why.ts';
import { explainFailure } from '../../client/cli/failure.ts';
import { formatData } from '../../client/terminal/output.ts';
import { coloured as paint } from '../../client/terminal/paint.ts';
import { ProgressView } from '../../client/reconcile/progress.ts';
import { reportText } from '../../client/reconcile/report.ts';
import { statusText } from '../../client/reconcile/status-text.ts';
import { outputTo } from '../../client/terminal/terminal.ts';
import { CkeError } from '../../cluster/errors.ts';
import { inMarkdown, escapedLine, escapeControlCharacters } from '../../cluster/foreign-text.ts';
import type { OperationReport } from '../../cluster/plan.ts';
import type { ClusterView } from '../../cluster/view.ts';
import type { ClusterStatus, OperationProgress } from '../../workflows/contracts.ts';
import { describeCluster, describeProgress, describeRotation } from '../../workflows/details.ts';
import { summaryOf } from '../../workflows/summaries.ts';

/**
 * Hostile text: a colour code, links, a clear-screen code, a right-to-left override and a lone surrogate. The non-ASCII names at the
 * end must stay unchanged.
 */
const hostile =
  '\u001b[31mred \u001b]8;;http://evil\u0007here\u001b]8;;\u0007 \u009b2J \u202egnp.exe \ud800 [click](http://evil) <http://evil> Müller 日本';
const escaped = String.raw`\x1b[31mred \x1b]8;;http://evil\x07here\x1b]8;;\x07 \x9b2J \u202egnp.exe \ud800 [click](http://evil) <http://evil> Müller 日本`;
const controlCharacter = /(?![\n\t])[\p{Cc}\p{Cs}\p{Bidi_Control}␛]/u;

const blocker = { gate: 'crash-loop', code: 'CrashLoop' as const, because: hostile, fix: hostile };
const report: OperationReport = {
  outcome: 'blocked',
  rounds: 1,
  done: [hostile],
  failed: [{ step: hostile, code: 'NotHealthy', message: hostile }],
  blockers: [blocker],
  waits: [{ on: hostile, because: hostile }],
  revision: 3,
  epoch: 7,
};
const view: ClusterView = {
  at: '2026-01-01T00:10:00Z',
  cluster: 'prod',
  revision: 3,
  nodes: [
    {
      name: 'w-1',
      address: '10.0.0.21',
      role: 'worker',
      reachable: 'yes',
      ready: 'true',
      components: [
        {
          component: 'kube-proxy',
          state: 'restarting',
          upSeconds: 0,
          health: hostile,
          drift: hostile,
          lastLog: [hostile],
        },
      ],
    },
    {
      name: 'w-2',
      address: '10.0.0.22',
      role: 'worker',
      reachable: { because: hostile },
      ready: 'unknown',
      components: [],
    },
  ],
  etcd: { state: 'unobservable', because: hostile },
  kubernetes: 'observed',
};
const status: ClusterStatus = {
  cluster: 'prod',
  state: 'reconciling',
  requestedTicket: 1,
  completedTicket: 0,
  because: hostile,
  lastReport: report,
  lastFinishedAt: '2026-01-01T00:09:30Z',
  intervalSeconds: 60,
};
const progress: OperationProgress = {
  round: 1,
  phase: 'components',
  running: [{ step: hostile, done: 0, of: 1 }],
  done: [hostile],
  blockers: [blocker],
  waits: report.waits,
};
const retry = { because: hostile, code: hostile, fix: hostile, attempts: 1, steps: 1 };
const complaint = {
  code: 'NodeUnreachable' as const,
  message: hostile,
  got: hostile,
  fix: hostile,
  remedy: 'retry' as const,
};

const now = Date.parse('2026-01-01T00:10:00Z');
const [node] = view.nodes;

/** Returns the text written to a terminal, without our own colour and cursor codes. Any remaining ESC is shown as `␛`. */
function onTerminal(print: (output: ReturnType<typeof outputTo>) => void): string {
  let written = '';
  print(outputTo({ write: (text) => (written += text), isTTY: true, columns: 4000 }));
  return written.replaceAll('\u001b', '␛').replaceAll(/␛\[(?:[12]|22|3[1239])m|\r␛\[2K|␛\[H␛\[2J/gu, '');
}

describe('untrusted text is escaped on a terminal', () => {
  vi.stubEnv('NO_COLOR', '');
  vi.stubEnv('TERM', 'xterm');

  test.each<[string, () => string]>([
    [
      'status',
      () =>
        statusText(
          { cluster: 'prod', at: '', status, progress, retries: [retry], rotations: [], view, unknown: [hostile] },
          { paint, now },
        ),
    ],
    ['why', () => explanationText({ node: node!, blockers: [blocker], failed: report.failed }, paint)],
    [
      'plan',
      () => planText({ phase: 'components', steps: [], blockers: [blocker], waits: report.waits }, { paint, next: '' }),
    ],
    [
      'history',
      () =>
        historyText([{ at: '2026-01-01T00:00:00Z', because: hostile, requestedBy: hostile, report }], {
          paint,
          now,
          detail: 'summary',
        }),
    ],
    [
      'history --steps',
      () =>
        historyText([{ at: '2026-01-01T00:00:00Z', because: hostile, requestedBy: hostile, report }], {
          paint,
          now,
          detail: 'steps',
        }),
    ],
    ['the end of an operation', () => reportText(report, paint)],
    ['doctor', () => checkLine({ check: 'nodes', state: 'bad', complaint }, paint)],
    ['an error', () => explainFailure(new CkeError(complaint))],
  ])('%s', (_, text) => {
    const written = onTerminal((output) => output.write(text()));
    expect(written).toContain(escaped);
    expect(written).not.toMatch(controlCharacter);
  });

  test('progress', () => {
    const written = onTerminal((output) => {
      const progressView = new ProgressView(output);
      progressView.show({ seen: 'progress', progress, retries: [retry] });
      progressView.printLine(hostile);
      progressView.end();
    });
    expect(written).toContain(escaped);
    expect(written).not.toMatch(controlCharacter);
  });

  test('a redrawn screen', () => {
    const written = onTerminal((output) => output.replaceScreen(hostile));
    expect(written).toBe(escaped);
  });

  test('a second line of untrusted text is indented, so it can’t pass for our own output', () => {
    const waits = [{ on: 'add-on flannel', because: 'its container ended\nconverged: nothing had to be done' }];
    expect(reportText({ ...report, waits }, paint)).toContain('ended\n    converged: nothing had to be done');
  });

  test('our own colour codes are kept, and an untrusted code between them is escaped', () => {
    let written = '';
    outputTo({ write: (text) => (written += text) }).write(paint.red('\u001b[32mok'));
    expect(written).toBe('\u001b[31m\\x1b[32mok\u001b[39m');
  });

  test.each(['json', 'yaml'] as const)('%s output holds the same data, without raw control characters', (format) => {
    const data = { [hostile]: [hostile, `${hostile}\n${hostile}`, 'plain', 'two\nlines\n'], report };
    const text = formatData({ data, format, asText: () => '' });
    expect(text).not.toMatch(controlCharacter);
    expect(format === 'json' ? JSON.parse(text) : parse(text)).toEqual(data);
  });
});

describe('untrusted text is escaped in Temporal’s Web UI', () => {
  /** Matches a Markdown link character that is not escaped with a backslash. */
  const link = /(?<!\\)(?:\\\\)*[[\]<>]/u;

  test.each([
    ['the page of a cluster', describeCluster(status)],
    ['the page of an operation', describeProgress('prod', progress)],
    [
      'the page of a rotation',
      describeRotation({ cluster: 'prod', of: 'etcd' }, { stage: 'done', missing: [hostile], more: 0 }),
    ],
  ])('%s', (_, markdown) => {
    expect(markdown).toContain(String.raw`\[click\](http://evil)`);
    expect(markdown).not.toMatch(link);
    expect(markdown).not.toMatch(controlCharacter);
  });

  test('a line of the timeline', () => {
    expect(summaryOf('signRequests', { cluster: 'prod', names: [hostile] })).toContain(escaped.slice(0, 100));
  });

  test.each([
    ['# title', String.raw`\# title`],
    ['- item', String.raw`\- item`],
    ['1. item', String.raw`1\. item`],
    ['10.0.0.11', '10.0.0.11'],
    ['extra_args of **all** _nodes_', String.raw`extra_args of \*\*all\*\* \_nodes\_`],
    ['cke-client approve --cluster prod', String.raw`cke-client approve \-\-cluster prod`],
    ['one\n\n# two', 'one # two'],
  ])('%j as Markdown', (text, markdown) => {
    expect(inMarkdown`${text}`).toBe(markdown);
  });
});

describe('untrusted text in a notification', () => {
  const servers = [createServer()];
  afterEach(() => servers.forEach((server) => server.close()));

  test('has its control characters escaped', async () => {
    const [server] = servers;
    let body = '';
    server!.on('request', (request, response) => {
      request.on('data', (chunk: Buffer) => (body += chunk.toString()));
      request.on('end', () => response.end());
    });
    server!.listen(0, '127.0.0.1');
    await once(server!, 'listening');
    const url = `http://127.0.0.1:${(server!.address() as AddressInfo).port}/`;
    const declaration = { notifications: { webhooks: [{ name: 'chat', url, events: ['blocked'] }] } };
    const declarations = { get: async () => ({ declaration }) } as unknown as AcceptedDeclarations;
    const activities = notifyActivities({ declarations, vault: { notificationSecrets: async () => ({}) } });
    const notification = { event: 'blocked' as const, keys: [], title: hostile, lines: [hostile] };
    await activities.tellWebhook({ cluster: 'prod', webhook: 'chat', story: notification, at: '2026-01-01T00:00:00Z' });
    expect(JSON.parse(body)).toMatchObject({ title: escaped, lines: [escaped] });
  });
});

test('escapeControlCharacters keeps newlines and tabs; escapedLine returns one line of limited length', () => {
  expect(escapeControlCharacters('a\n\tb\r')).toBe('a\n\tb\\x0d');
  expect(escapedLine(`a\n\tb ${'x'.repeat(300)}`)).toMatch(/^a b x{196}$/u);
});

/** Returns the lines of all source files below these folders, except tests. */
function linesOf(...folders: string[]): { file: string; line: string }[] {
  return folders
    .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((file) => `${folder}/${file}`))
    .filter((file) => file.endsWith('.ts') && !file.endsWith('.test.ts') && !file.includes('/testing/'))
    .flatMap((file) =>
      readFileSync(file, 'utf8')
        .split('\n')
        .map((line) => ({ file, line })),
    );
}

describe('no output bypasses the escaping', () => {
  const matchingLines = (pattern: RegExp, folders: string[], except: string[]) =>
    linesOf(...folders)
      .filter(({ file, line }) => pattern.test(line) && !except.includes(file))
      .map(({ file, line }) => `${file}: ${line.trim()}`);

  test('cke-client writes to stdout and stderr only through client/terminal/terminal.ts', () => {
    const streams = /\bconsole\.\w+\(|process\.std(?:out|err)\.write|import .*\bstd(?:out|err)\b.*'node:process'/u;
    expect(matchingLines(streams, ['client'], ['client/terminal/terminal.ts', 'client/terminal/paint.ts'])).toEqual([]);
  });

  test('the Temporal worker writes to stdout and stderr only through its logger and a few known files', () => {
    const streams = /\bconsole\.\w+\(|\bstd(?:out|err)\.write/u;
    const known = [
      'worker/logger.ts',
      'worker/run.ts',
      'worker/logins.ts',
      'worker/gateways.ts',
      'worker/build-bundle.ts',
      'activities/manager/require-node.ts',
      'activities/maintenance/reboots.ts',
      'activities/certificates/vault/issue.ts',
    ];
    expect(matchingLines(streams, ['worker', 'activities', 'workflows', 'cluster'], known)).toEqual([]);
  });

  test('text for the Web UI is either Markdown that we built or a single line', () => {
    const folders = ['workflows', 'client'];
    expect(matchingLines(/setCurrentDetails/u, folders, ['workflows/show-details.ts'])).toEqual([]);
    expect(
      matchingLines(
        /\bstatic(?:Summary|Details): (?!inMarkdown`|workflowDescriptions\.|(?:definition\.)?details\b)/u,
        folders,
        [],
      ),
    ).toEqual([]);
    expect(matchingLines(/\{ summary: (?!'|escapedLine\(|summaryOf\()/u, ['workflows'], [])).toEqual([]);
  });
});
