import type { Finding } from './problem.ts';

/** One of the five fields of a cron schedule, as Temporal parses it. */
interface ScheduleField {
  /** Name of the field, for messages. */
  what: string;
  /** Smallest allowed value. */
  least: number;
  /** Largest allowed value. */
  most: number;
  /** Names that may replace numbers. The first name stands for `least`. Any prefix of at least `letters` characters is accepted. */
  names?: { words: readonly string[]; letters: number };
}

const months = 'january february march april may june july august september october november december'.split(' ');
const weekdays = 'sunday monday tuesday wednesday thursday friday saturday'.split(' ');

const scheduleFields: readonly ScheduleField[] = [
  { what: 'minute', least: 0, most: 59 },
  { what: 'hour', least: 0, most: 23 },
  { what: 'day of month', least: 1, most: 31 },
  { what: 'month', least: 1, most: 12, names: { words: months, letters: 3 } },
  { what: 'day of week', least: 0, most: 7, names: { words: weekdays, letters: 2 } },
];

/** Refuses any schedule that Temporal would refuse, because with such a schedule the cluster would get no backups. */
export function scheduleFinding(text: string): Finding | undefined {
  const fieldTexts = text.split(' ');
  if (fieldTexts.length !== scheduleFields.length) return invalidSchedule('five cron fields, such as 30 2 * * *');
  const invalidField = scheduleFields.find((field, index) => !isValidField(fieldTexts[index] ?? '', field));
  return (
    invalidField &&
    invalidSchedule(`${invalidField.what} from ${invalidField.least} to ${invalidField.most}, such as 30 2 * * *`)
  );
}

const invalidSchedule = (want: string): Finding => ({
  code: 'invalid-schedule',
  want,
  hint: 'the fields are minute, hour, day of month, month and day of week, in UTC',
});

const isValidField = (text: string, field: ScheduleField): boolean =>
  text.split(',').every((part) => isRange(part, field));

/** Accepts `*`, `5` or `1-5`, each with an optional step, as in `1-5/2`. */
function isRange(text: string, field: ScheduleField): boolean {
  const [range = '', step = '1', ...moreSteps] = text.split('/');
  if (moreSteps.length > 0 || !(parseDigits(step) >= 1)) return false;
  if (range === '*') return true;
  const [first = '', last = first, ...moreEnds] = range.split('-');
  const [from, to] = [valueOf(first, field), valueOf(last, field)];
  return moreEnds.length === 0 && field.least <= from && from <= to && to <= field.most;
}

function valueOf(text: string, { least, names }: ScheduleField): number {
  const isName = names !== undefined && text.length >= names.letters;
  const index = isName ? names.words.findIndex((word) => word.startsWith(text.toLowerCase())) : -1;
  return index === -1 ? parseDigits(text) : least + index;
}

const parseDigits = (text: string): number => (/^\d+$/.test(text) ? Number(text) : Number.NaN);
