import { expect, test, vi } from 'vitest';
import { ago, duration, formatData, table } from './output.ts';
import { colouredText, paintFor } from './paint.ts';

test('a table has upper-case headers and no borders', () => {
  const rows = [
    ['cp-1', 'yes'],
    ['worker-10', 'no'],
  ];
  expect(table({ columns: ['node', 'ready'], rows }, 0)).toBe('NODE       READY\ncp-1       yes\nworker-10  no');
});

test('only the last column is wrapped to the terminal’s width', () => {
  const text = table({ columns: ['node', 'reason'], rows: [['cp-1', 'extra_args changed from nothing to --v=4']] }, 36);
  expect(text).toBe('NODE  REASON\ncp-1  extra_args changed from\n      nothing to --v=4');
});

test('when the columns do not fit, each row is printed as a block of lines', () => {
  const columns = ['node', 'address', 'reason'];
  const rows = [
    ['worker-10', '10.0.0.21', 'extra_args changed'],
    ['cp-1', '10.0.0.11', ''],
  ];
  expect(table({ columns, rows }, 30)).toBe(
    'NODE     worker-10\nADDRESS  10.0.0.21\nREASON   extra_args changed\n\nNODE     cp-1\nADDRESS  10.0.0.11',
  );
});

test('a long path is not cut off', () => {
  const path = '/home/alice/.config/cke-client/contexts/manager/cke.yaml';
  expect(table({ columns: ['name', 'settings'], rows: [['manager', path]] }, 50)).toContain(path);
});

test('colour does not shift columns', () => {
  vi.stubEnv('NO_COLOR', '').stubEnv('TERM', 'xterm');
  const red = paintFor({ isTTY: true }).red('no');
  const [, row = ''] = table({ columns: ['ready', 'node'], rows: [[red, 'cp-1']] }, 0).split('\n');
  expect(colouredText(row)).toBe('\u001b[31mno\u001b[39m     cp-1');
});

test.each([
  [0, '0.0 s'],
  [3_440, '3.4 s'],
  [59_960, '1 min'],
  [125_000, '2 min 5 s'],
  [3 * 3_600_000 + 12 * 60_000, '3 h 12 min'],
  [98 * 3_600_000, '4 d 2 h'],
])('%d ms is %s', (milliseconds, text) => {
  expect(duration(milliseconds)).toBe(text);
});

test('a past time is printed relative to now', () => {
  const now = Date.parse('2026-01-01T00:10:00Z');
  expect(ago('2026-01-01T00:09:59.500Z', now)).toBe('just now');
  expect(ago('2026-01-01T00:09:30Z', now)).toBe('30 s ago');
  expect(ago('2026-01-01T00:08:00Z', now)).toBe('2 min ago');
});

const asText = () => 'for people';

test('the json and yaml formats print the data, and the table format prints the text for people', () => {
  const data = { cluster: 'prod', changes: ['a', 'b'] };
  expect(formatData({ data, format: 'json', asText })).toBe(`${JSON.stringify(data, null, 2)}\n`);
  expect(formatData({ data, format: 'yaml', asText })).toBe('cluster: prod\nchanges:\n  - a\n  - b\n');
  expect(formatData({ data, format: 'table', asText })).toBe('for people\n');
});
